using Kv.Node.Storage.Log;

namespace Kv.Node.Storage.Backups;

/// <summary>Appends entries and quiet periods to the log of a backup. Starts a new piece wherever time does not advance steadily, so that
/// <see cref="BackupTimeline"/> can find unknown times and jumps of a clock in the names alone.</summary>
/// <param name="put">Stores a piece.</param>
internal sealed class PieceWriter(ulong clusterId, string key, Func<LogPieceName, ReadOnlyMemory<byte>, Task> put)
{
    /// <summary>Synchronized clocks differ by less than this.</summary>
    public const int SkewSeconds = 2;

    /// <summary>A longer step between two times becomes a <see cref="PieceKind.Leap"/>.</summary>
    public const int LeapSeconds = 60;

    private readonly LogPiece _piece = new(clusterId);
    private (ulong Index, ulong Term, HistoryHash History) _last;
    private long _from;
    private bool _isTimed;
    private bool _isEstimated;

    /// <summary>The last piece in the backup.</summary>
    public LogPieceName End { get; private set; } = new(0, 0, 0, 0, 0);

    /// <summary>The latest known time, including the entries that are not stored yet.</summary>
    public long Second { get; private set; }

    private PieceKind Kind => !_isTimed ? PieceKind.Untimed : _isEstimated ? PieceKind.Estimated : PieceKind.Timed;

    /// <summary>Call this first, and after any failure.</summary>
    public void ContinueAfter(LogPieceName end)
    {
        _piece.Clear();
        _isEstimated = false;
        (End, _last, _from, Second, _isTimed) = (end, (end.Last, end.LastTerm, end.End), end.To, end.To, end.Kind != PieceKind.Untimed);
    }

    /// <param name="second">When the entry was written; null if unknown.</param>
    /// <param name="isEstimated">True if it may have been written in the second before.</param>
    public async ValueTask AddAsync(EntryView entry, long? second, bool isEstimated = false)
    {
        if (_piece.IsFullFor(entry) || (second is null && _isTimed))
        {
            await FlushAsync();
        }

        if (second is not { } known)
        {
            _isTimed = false;
        }
        else if (isEstimated && _isTimed && known > Second)
        {
            await MoveToAsync(known - 1);
            await AdvanceAsync(known, isEstimated: true);
        }
        else if (known != Second || !_isTimed)
        {
            await MoveToAsync(known);
        }

        _piece.Add(entry, Second);
        _last = (entry.Index, entry.Term, _last.History.Next(entry.Term, entry.Kind, entry.Data.Span));
    }

    /// <summary>Stores the added entries.</summary>
    public Task FlushAsync() => _piece.IsEmpty ? Task.CompletedTask : PutAsync(Kind);

    /// <summary>Stores the added entries, and records that there are no others.</summary>
    /// <param name="complete">They include everything that was acknowledged before this second.</param>
    /// <param name="now">A second in which all of them existed.</param>
    public async Task CloseAsync(long complete, long now)
    {
        await MoveToAsync(!_isTimed || now < Second - SkewSeconds ? now : Math.Max(Math.Min(complete, now), Second));
        if (_piece.IsEmpty && End is { IsEmpty: true, Kind: PieceKind.Timed } && End.To == _from)
        {
            // The longer period makes the previous piece redundant.
            _from = End.From;
        }

        await PutAsync(Kind);
    }

    private async Task MoveToAsync(long second)
    {
        if (!_isTimed || second < Second - SkewSeconds)
        {
            await FlushAsync();
            (_from, Second, _isTimed) = (second, second, true);
        }
        else if (second > Second + LeapSeconds)
        {
            await FlushAsync();
            Second = second;
            await PutAsync(PieceKind.Leap);
        }
        else if (second > Second)
        {
            await AdvanceAsync(second, isEstimated: false);
        }
    }

    private async Task AdvanceAsync(long second, bool isEstimated)
    {
        if (isEstimated != _isEstimated && _from < Second)
        {
            await PutAsync(Kind);
        }

        (Second, _isEstimated) = (second, isEstimated);
    }

    private async Task PutAsync(PieceKind kind)
    {
        var name = new LogPieceName(_from, Second, End.Last, _last.Index, _last.Term) { Kind = kind, Start = End.End, End = _last.History, Key = key };
        await put(name, _piece.IsEmpty ? default : _piece.Encode());
        ContinueAfter(name);
    }
}
