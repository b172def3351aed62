using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Keeps enough of the disk free to delete and compact: space returns only after further log entries and snapshots.</summary>
/// <param name="measure">Returns the space of the data directory's disk.</param>
internal sealed class DiskReserve(NodeContext node, Func<DiskSpace> measure)
{
    /// <summary>On a smaller file system, the reserve would leave no room for data. That of a 512 MiB volume is a little larger.</summary>
    private const long DiskBytesMin = 400L << 20;

    /// <summary>Apart from the snapshot, the reserve takes at most this part of a small disk.</summary>
    private const long DiskShare = 7;

    /// <summary>For the writes between two checks.</summary>
    private const long MarginBytes = 64 << 20;

    /// <summary>A shorter shortage only delays writes, because the node is probably about to delete files.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    private volatile bool _isShort;
    private long _shortSince;
    private long _bytes;
    private long _spare = long.MaxValue;
    private long _snapshotBytes;
    private bool _wasFull;

    /// <summary>The space for copies of values, which leaves room for a snapshot.</summary>
    public DiskSpace Usable { get; private set; }

    /// <summary>True if space has to be freed quickly to stay above the reserve.</summary>
    public bool IsLow { get; private set; }

    /// <summary>True if less than the reserve is free, so writes that add to the store must wait.</summary>
    public bool IsShort => _isShort;

    /// <summary>True if waiting has not helped, so these writes fail.</summary>
    public bool IsFull => _isShort && node.Clock.GetElapsedTime(Volatile.Read(ref _shortSince)) >= Patience;

    /// <summary>Null unless <see cref="IsFull"/>.</summary>
    public string? Problem => IsFull ? $"the disk is full: less than {_bytes >> 20} MiB are free" : null;

    /// <summary>Free bytes above the reserve; negative if it is short, null if unknown.</summary>
    public long? Spare => Volatile.Read(ref _spare) is var spare and not long.MaxValue ? spare : null;

    /// <summary>The size of the reserve.</summary>
    public static long BytesFor(NodeOptions options, long diskBytes, long snapshotBytes) =>
        diskBytes < DiskBytesMin ? 0 : Math.Min(options.Tuning.SegmentBytes + MarginBytes, diskBytes / DiskShare) + snapshotBytes;

    /// <summary>The free space at which this many bytes are <see cref="Usable"/>.</summary>
    public long MebibytesFor(long usable) => ((usable + _snapshotBytes) >> 20) + 1;

    /// <param name="snapshotBytes">The expected size of the next snapshot.</param>
    /// <param name="isSaving">True while a snapshot is using its part of the reserve.</param>
    public void Check(long snapshotBytes, bool isSaving)
    {
        var (free, size) = measure();
        _snapshotBytes = snapshotBytes;
        _bytes = BytesFor(node.Options, size, isSaving && !_isShort ? 0 : snapshotBytes);
        Volatile.Write(ref _spare, size == 0 ? long.MaxValue : free - _bytes);
        if (!_isShort)
        {
            Volatile.Write(ref _shortSince, node.Clock.GetTimestamp());
        }

        _isShort = free < _bytes;
        (Usable, IsLow) = (new(Math.Max(0, free - snapshotBytes), size), free < 3 * _bytes);
        if (IsFull == _wasFull)
        {
            return;
        }

        _wasFull = !_wasFull;
        if (_wasFull)
        {
            node.Logger.DiskReserveReached(_bytes >> 20);
        }
        else
        {
            node.Logger.DiskEnough();
        }
    }
}
