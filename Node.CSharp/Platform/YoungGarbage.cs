namespace Kv.Node.Platform;

/// <summary>Decides when a process under a light load collects its young objects. They would otherwise fill
/// their whole budget, which is sized for a heavy load, and that memory would stay in use.</summary>
internal sealed class YoungGarbage
{
    /// <summary>A light load allocates less than this between two calls.</summary>
    private const long LightBytes = 256 << 10;

    private const long GarbageBytes = 1 << 20;

    private long _previous;
    private long _collected;

    /// <summary>Call this ten times a second.</summary>
    /// <param name="allocated">Total bytes since the start of the process.</param>
    public bool NeedsCollection(long allocated)
    {
        var isDue = allocated - _previous < LightBytes && allocated - _collected >= GarbageBytes;
        _previous = allocated;
        if (isDue)
        {
            _collected = allocated;
        }

        return isDue;
    }
}
