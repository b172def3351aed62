using Kv.Core.Mvcc;

namespace Kv.Node.Api.Watch;

/// <summary>A key range and a position in the history, usually for a <see cref="ServerWatchStream"/>. Keep it small, because there can
/// be millions.</summary>
internal sealed class Watcher(IWatcherOwner owner, long id, WatchRange range, WatcherFlags flags, long next)
{
    /// <summary>Changes to send. Protected by the stream's lock.</summary>
    public RowBuffer Pending;

    public IWatcherOwner Owner { get; } = owner;

    /// <summary>Unique per owner.</summary>
    public long Id { get; } = id;

    public WatchRange Range { get; } = range;

    public WatcherFlags Flags { get; } = flags;

    /// <summary>All changes before this revision have been sent or queued. While the watcher is synced, the value does not
    /// advance, and only filters older changes.</summary>
    public long Next { get; set; } = next;

    /// <summary>True while the hub routes new changes to the watcher. Protected by the hub's lock.</summary>
    public bool IsSynced { get; set; }

    /// <summary>The watcher's position among those with the same range in a <see cref="WatcherIndex"/>.</summary>
    public int Slot { get; set; }

    /// <summary>True if no event has been sent since the last progress interval.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>True if the watcher starts later than the next revision.</summary>
    public bool StartsAfter(long revision) => Next - 1 > revision;

    public bool Has(WatcherFlags flag) => (Flags & flag) != 0;

    public bool Wants(Row row) => !Has(row.IsTombstone ? WatcherFlags.NoDelete : WatcherFlags.NoPut) && Range.Contains(row.Key.Span);
}

[Flags]
internal enum WatcherFlags : byte
{
    None = 0,

    NoPut = 1,

    /// <summary>Ignore deletions.</summary>
    NoDelete = 2,

    /// <summary>Include the previous key-value pair.</summary>
    PreviousWanted = 4,

    /// <summary>Allow large responses to be split.</summary>
    Fragment = 8,

    /// <summary>Send progress notifications.</summary>
    ProgressNotify = 16,
}

/// <summary>Receives changes for a watcher from the hub, which calls with its lock held.</summary>
internal interface IWatcherOwner
{
    /// <summary>Queues a change.</summary>
    /// <returns>False if the hub must drop the watcher, which then misses this revision.</returns>
    bool TryOffer(Watcher watcher, Row row);

    /// <summary>Called after the hub has dropped a watcher.</summary>
    /// <param name="next">The first revision that the watcher may have missed.</param>
    void OnDropped(Watcher watcher, long next);

    /// <summary>Called after the hub has routed all changes up to a revision.</summary>
    void Wake();
}

/// <summary>The keys of a watcher: a single key, an interval, or all keys from a start key onwards.</summary>
internal readonly struct WatchRange
{
    private static readonly byte[] LowestKey = [0];

    private WatchRange(ReadOnlyMemory<byte> start, ReadOnlyMemory<byte> end, bool isSingle)
    {
        Start = start;
        End = end;
        IsSingle = isSingle;
    }

    public ReadOnlyMemory<byte> Start { get; }

    /// <summary>The first key after the range; empty for a single key or a range without an end.</summary>
    public ReadOnlyMemory<byte> End { get; }

    /// <summary>The end as a request states it.</summary>
    public ReadOnlyMemory<byte> RangeEnd => IsOpen ? LowestKey : End;

    public bool IsSingle { get; }

    public bool IsOpen => !IsSingle && End.IsEmpty;

    public bool IsEmpty => !IsSingle && !End.IsEmpty && Start.Span.SequenceCompareTo(End.Span) >= 0;

    /// <summary>Returns the range of a request. As in etcd, an empty key means the lowest key, and the end "\0" means no
    /// end.</summary>
    public static WatchRange Of(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        var start = key.IsEmpty ? LowestKey : key;
        var isOpen = rangeEnd.Length == 1 && rangeEnd.Span[0] == 0;
        return new WatchRange(start, isOpen ? default : rangeEnd, isSingle: rangeEnd.IsEmpty);
    }

    public bool Contains(ReadOnlySpan<byte> key) =>
        IsSingle ? key.SequenceEqual(Start.Span) : key.SequenceCompareTo(Start.Span) >= 0 && (IsOpen || key.SequenceCompareTo(End.Span) < 0);

    public bool IsSame(WatchRange other) => IsSingle == other.IsSingle && Start.Span.SequenceEqual(other.Start.Span) && End.Span.SequenceEqual(other.End.Span);
}

/// <summary>A queue of changes for one watcher, in revision order. It usually has at most one element, and then needs no list.
/// Since this is a mutable struct, keep it in a field.</summary>
internal struct RowBuffer
{
    private Row? _first;
    private List<Row>? _rest;

    public readonly int Count => _first is null ? 0 : 1 + (_rest?.Count ?? 0);

    /// <summary>The revision of the last row; 0 if the queue is empty.</summary>
    public readonly long LastRevision => _rest is { Count: > 0 } ? _rest[^1].ModRevision : _first?.ModRevision ?? 0;

    /// <summary>Total size of the keys and values.</summary>
    public readonly long Bytes
    {
        get
        {
            var bytes = 0L;
            for (var i = 0; i < Count; i++)
            {
                bytes += SizeOf(this[i]);
            }

            return bytes;
        }
    }

    public readonly Row this[int index] => index == 0 ? _first! : _rest![index - 1];

    /// <summary>The size of a row's key and value in bytes.</summary>
    public static int SizeOf(Row row) => row.Key.Length + row.ValueLength;

    public void Add(Row row)
    {
        if (_first is null)
        {
            _first = row;
        }
        else
        {
            (_rest ??= []).Add(row);
        }
    }

    /// <summary>Removes and returns the rows up to and including a revision.</summary>
    public RowBuffer TakeUpTo(long revision)
    {
        var taken = default(RowBuffer);
        if (LastRevision <= revision)
        {
            taken = this;
            this = default;
            return taken;
        }

        var left = default(RowBuffer);
        for (var i = 0; i < Count; i++)
        {
            if (this[i].ModRevision <= revision)
            {
                taken.Add(this[i]);
            }
            else
            {
                left.Add(this[i]);
            }
        }

        this = left;
        return taken;
    }
}
