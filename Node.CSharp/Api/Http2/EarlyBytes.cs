namespace Kv.Node.Api.Http2;

/// <summary>Limits the bytes that HTTP/2 clients send before the node has admitted their requests. Flow
/// control cannot prevent those, because each new stream starts with a window. Thread-safe.</summary>
internal sealed class EarlyBytes(long bytesMax)
{
    /// <summary>The size of a small request, which needs no admission.</summary>
    public const int SmallBytes = 16 << 10;

    /// <summary>The bytes of one connection that do not count. A client may send as many before it has
    /// received any settings.</summary>
    public const int PerConnection = 64 << 10;

    private const int MemoryShare = 6;

    private long _used;

    public static EarlyBytes For(long memoryBytes) => new(memoryBytes / MemoryShare);

    /// <summary>Returns the window of a new stream. About 4,000 full windows fit into the limit.</summary>
    public static int WindowFor(long memoryBytes) =>
        (int)Math.Clamp(memoryBytes / 32_768, SmallBytes, Http2Stream.ReceiveWindow);

    /// <param name="bytes">Negative to return bytes, which always succeeds.</param>
    /// <param name="isSmall">Only small requests may use the last quarter, so that waiting uploads cannot
    /// displace them.</param>
    public bool TryAdd(long bytes, bool isSmall)
    {
        var limit = isSmall ? bytesMax : bytesMax / 4 * 3;
        if (Interlocked.Add(ref _used, bytes) <= limit || bytes <= 0)
        {
            return true;
        }

        Interlocked.Add(ref _used, -bytes);
        return false;
    }
}
