using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Keeps enough of the disk free to delete and compact: space returns only after further log entries and snapshots.</summary>
/// <param name="measure">Returns the space of the data directory's disk.</param>
/// <param name="logged">Returns the total size of the entries since the start.</param>
internal sealed class DiskReserve(NodeContext node, Func<DiskSpace> measure, Func<long> logged)
{
    /// <summary>Keys and small values are in the log and in up to three snapshots.</summary>
    public const int CopiesMax = 4;

    /// <summary>Apart from the snapshot, the reserve takes at most this part of a small disk.</summary>
    private const long DiskShare = 7;

    /// <summary>For the writes between two checks.</summary>
    private const long MarginBytes = 64 << 20;

    /// <summary>The part of the reserve for entries that other members have admitted.</summary>
    private const long EntryShare = 4;

    /// <summary>The same on a shared disk. Nobody waits for it, so entries and their copies always use up
    /// their part.</summary>
    private const long SharedEntryShare = EntryShare * CopiesMax;

    /// <summary>Other files, and the file system's own needs, may take this part of a dedicated
    /// disk.</summary>
    private const long ForeignShare = 5;

    public static readonly TimeSpan ShareInterval = TimeSpan.FromSeconds(5);

    /// <summary>A shorter shortage only delays writes, because the node is probably about to delete files.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(4);

    private volatile bool _isShort;
    private long _shortSince;
    private long _bytes;
    private volatile Measurement? _last;
    private long _spentAt = long.MaxValue;
    private long _expectedUpTo;
    private bool _wasDedicated;
    private long _ownBytes;
    private long _snapshotBytes;
    private bool _wasFull;

    /// <summary>The space for copies of values, which leaves room for a snapshot.</summary>
    public DiskSpace Usable { get; private set; }

    /// <summary>True if space has to be freed quickly to stay above the reserve.</summary>
    public bool IsLow { get; private set; }

    /// <summary>True if less than the reserve is free, so writes that add to the store must wait.</summary>
    public bool IsShort => _isShort;

    /// <summary>True if waiting has not helped, so these writes fail.</summary>
    public bool IsFull => _isShort && node.Clock.GetElapsedTime(Volatile.Read(ref _shortSince)) >= TimeLimit;

    /// <summary>Null unless <see cref="IsFull"/>.</summary>
    public string? Problem => IsFull ? $"the disk is full: less than {_bytes >> 20} MiB are free" : null;

    /// <summary>Free bytes above the reserve; negative if it is short, null if unknown.</summary>
    public long? Spare => _last is var (spare, before)
        ? Math.Max(Math.Min(0, spare), spare - (CopiesMax * (logged() - before)))
        : null;

    /// <summary>The size of the entries that still fit after the expected ones.</summary>
    public long EntryBytesLeft => Volatile.Read(ref _spentAt) - Math.Max(logged(), _expectedUpTo);

    /// <summary>True if entries have arrived since the last check.</summary>
    public bool HasNewEntries => _expectedUpTo > 0;

    /// <summary>True if further entries would take the space that a snapshot needs.</summary>
    public bool IsSpent => Volatile.Read(ref _spentAt) < logged();

    /// <summary>True if <see cref="IsSpent"/> will last until space is freed.</summary>
    public bool IsExhausted => _isShort && IsSpent;

    /// <summary>True if entries used up their room on a shared disk between the last two checks.</summary>
    public bool IsOverrun { get; private set; }

    /// <summary>True if the disk holds little else than this member's files.</summary>
    public bool IsDedicated { get; private set; }

    public long SegmentBytes => node.Options.Tuning.SegmentBytes;

    /// <summary>The size of the reserve.</summary>
    public static long BytesFor(NodeOptions options, long diskBytes, long snapshotBytes) =>
        diskBytes < DiskSpace.SizeMin
            ? 0
            : Math.Min(options.Tuning.SegmentBytes + MarginBytes, diskBytes / DiskShare) + snapshotBytes;

    /// <summary>The free space at which this many bytes are <see cref="Usable"/>.</summary>
    public long MebibytesFor(long usable) => ((usable + _snapshotBytes) >> 20) + 1;

    /// <summary>True if the disk has the reserve for a snapshot of this size right now.</summary>
    public bool HasSpaceFor(long snapshotBytes) =>
        measure() is var (free, size) && free >= BytesFor(node.Options, size, snapshotBytes);

    /// <summary>Counts entries before the log has them, because many appends can arrive at once. Raft may
    /// reject them, so the next check forgets them.</summary>
    public void Expect(long bytes) => _expectedUpTo = Math.Max(logged(), _expectedUpTo) + bytes;

    /// <param name="ownBytes">The size of this member's files.</param>
    public void CheckShare(long ownBytes)
    {
        var (free, size) = measure();
        var excess = size - free - ownBytes - (size / ForeignShare);
        // A file that is being deleted has no name, but still takes space.
        IsDedicated = excess < (_wasDedicated ? Math.Max(ownBytes, _ownBytes) : 0);
        (_wasDedicated, _ownBytes) = (excess < 0, ownBytes);
    }

    /// <param name="snapshotBytes">The expected size of the next snapshot.</param>
    /// <param name="isSaving">True while a snapshot is using its part of the reserve.</param>
    public void Check(long snapshotBytes, bool isSaving)
    {
        var position = logged();
        var (free, size) = measure();
        (_snapshotBytes, _expectedUpTo) = (snapshotBytes, 0);
        _bytes = BytesFor(node.Options, size, isSaving && !_isShort ? 0 : snapshotBytes);
        // A snapshot in progress will still take its part.
        var spare = Math.Min(
            free - _bytes, isSaving && Spare is >= 0 and var before ? before : long.MaxValue);
        _last = _bytes == 0 ? null : new(spare, position);
        IsOverrun = IsSpent && !IsDedicated;
        var share = IsDedicated ? EntryShare : SharedEntryShare;
        var entryBytes = BytesFor(node.Options, size, snapshotBytes: 0) / share;
        var spentAt = _bytes == 0 ? long.MaxValue
            : free < _bytes ? Math.Min(_spentAt, position + entryBytes)
            : position + entryBytes + (spare / CopiesMax);
        Volatile.Write(ref _spentAt, spentAt);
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

    private sealed record Measurement(long Spare, long Logged);
}
