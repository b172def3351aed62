namespace Kv.ClientSimulation;

/// <summary>The only source of randomness in a run. SplitMix64 gives neighboring seeds unrelated
/// sequences.</summary>
internal sealed class Chance(ulong seed)
{
    private ulong _state = seed;

    /// <summary>Includes both bounds.</summary>
    public int Between(int min, int max) => (int)(min + (long)(Next() % (ulong)((long)max - min + 1)));

    public bool Percent(int percent) => Between(0, 99) < percent;

    public TimeSpan Milliseconds(int min, int max) => TimeSpan.FromMilliseconds(Between(min, max));

    public T Pick<T>(IReadOnlyList<T> items) => items[Between(0, items.Count - 1)];

    private ulong Next()
    {
        var bits = _state += 0x9e3779b97f4a7c15;
        bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
        bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
        return bits ^ (bits >> 31);
    }
}
