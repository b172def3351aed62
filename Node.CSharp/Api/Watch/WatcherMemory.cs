using Kv.Node.Engine;

namespace Kv.Node.Api.Watch;

/// <summary>Bounds the memory of a member's watchers, without their queued changes. Thread-safe.</summary>
internal sealed class WatcherMemory(long bytesMax)
{
    /// <summary>A stream counts from its first watcher on, until it is closed.</summary>
    public const long StreamBytes = 8 << 10;

    /// <summary>A watcher with its entries in the indexes, without its range.</summary>
    private const long WatcherBytes = 384;

    private long _bytes;
    private LimitWarning? _warning;

    public long Bytes => Volatile.Read(ref _bytes);

    public static long BytesOf(in WatchRange range) => WatcherBytes + range.Start.Length + range.End.Length;

    /// <summary>Call this before the first watcher is created.</summary>
    public void WarnIn(NodeContext node) => _warning = new(
        node,
        bytesMax,
        () => Bytes,
        $"The watchers on member {node.Options.Name} use more than 80 % of their memory limit, at which new "
        + "watchers are refused; make clients cancel unused watchers, or add memory.");

    /// <returns>False if the memory is not available. Nothing is reserved then.</returns>
    public bool TryReserve(long bytes)
    {
        var used = Interlocked.Add(ref _bytes, bytes);
        _warning?.Check(used);
        if (used > bytesMax)
        {
            Release(bytes);
        }

        return used <= bytesMax;
    }

    public void Release(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
