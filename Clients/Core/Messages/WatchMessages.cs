using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

/// <summary>A watch has no filters, because it needs all changes to notice a restore or a stuck
/// stream.</summary>
internal sealed record WatchCreateRequest : IHasSubject
{
    public byte[] Key { get; init; } = [];

    public byte[]? RangeEnd { get; init; }

    /// <summary>The first revision; 0 for the one after the watch has reached a member.</summary>
    public long StartRevision { get; init; }

    public bool ProgressNotify { get; init; }

    public bool PrevKv { get; init; }

    public IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

/// <summary>One message of a watch: created, canceled, progress, or the events of whole revisions.</summary>
internal sealed class WatchResponse : Response
{
    /// <summary>The <see cref="WatchId"/> in the response to a progress request.</summary>
    public const long WholeStream = -1;

    public long WatchId { get; set; }

    public bool Created { get; set; }

    public bool Canceled { get; set; }

    public long CompactRevision { get; set; }

    public string CancelReason { get; set; } = "";

    public WatchEvent[] Events { get; set; } = [];
}

internal enum EventType
{
    Put,
    Delete,
}

internal sealed class WatchEvent
{
    public EventType Type { get; set; }

    public KeyValue Kv { get; set; } = KeyValue.Empty;

    public KeyValue? PrevKv { get; set; }
}
