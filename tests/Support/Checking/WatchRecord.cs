// The requests and responses of watchers.
namespace Checking;

/// <summary>A received event.</summary>
/// <param name="Row">The row after the change; for a deletion <see cref="Checking.Row.Deleted"/>.</param>
/// <param name="Previous">The previous row, if it was sent.</param>
public sealed record WatchEvent(bool IsDelete, Row Row, Row? Previous = null)
{
    public override string ToString() => IsDelete ? $"delete {Row.Key} at {Row.ModRevision}" : $"put {Row}";
}

/// <summary>A request to watch keys from a start revision; 0 for changes after the creation of the watch.</summary>
public sealed record WatchRequest(
    KeyRange Keys, long StartRevision = 0, bool NoPut = false, bool NoDelete = false, bool PrevKv = false)
{
    /// <summary>True if the event matches the request's filters.</summary>
    public bool Wants(WatchEvent change) =>
        Keys.Contains(change.Row.Key) && !(change.IsDelete ? NoDelete : NoPut);
}

/// <summary>A received response.</summary>
/// <param name="Revision">The header's revision.</param>
/// <param name="Fragment">True if the next response continues this one.</param>
/// <param name="Canceled">True if it ends the watch.</param>
/// <param name="CompactRevision">For a cancellation by a compaction: the compacted revision.</param>
public sealed record WatchResponse(
    long Revision, IReadOnlyList<WatchEvent> Events, bool Fragment = false, bool Canceled = false, long CompactRevision = 0)
{
    /// <summary>True for a progress notification. A notification for all watchers of a stream is recorded for
    /// each.</summary>
    public bool IsProgress => Events.Count == 0 && !Canceled;

    /// <summary>When it was received, in nanoseconds.</summary>
    public long Time { get; init; }

    /// <summary>Position in the recording.</summary>
    public long Order { get; init; }
}

/// <summary>A watcher from its creation to its end. A client that resumes a watch gets a new record. Only a <see
/// cref="History"/> creates and changes it.</summary>
public sealed class WatchRecord
{
    /// <summary>Position in the history.</summary>
    public required int Id { get; init; }

    /// <summary>The called member; used only in messages.</summary>
    public string Member { get; init; } = "";

    public required WatchRequest Request { get; init; }

    /// <summary>When the request was sent, in nanoseconds.</summary>
    public required long CallTime { get; init; }

    /// <summary>Position of the call in the recording.</summary>
    public required long CallOrder { get; init; }

    /// <summary>The header's revision in the response that confirmed the watch; 0 if there was none.</summary>
    public long CreatedRevision { get; set; }

    /// <summary>Position of that response in the recording.</summary>
    public long CreatedOrder { get; set; } = long.MaxValue;

    public IReadOnlyList<WatchResponse> Responses { get; init; } = new List<WatchResponse>();

    /// <summary>The first revision it should report; 0 if it was never created.</summary>
    public long FirstRevision =>
        CreatedRevision == 0 ? 0 : Request.StartRevision > 0 ? Request.StartRevision : CreatedRevision + 1;

    public override string ToString() =>
        $"watch #{Id} of {Request.Keys}{(Member.Length == 0 ? "" : $" at {Member}")} from revision {FirstRevision}";
}
