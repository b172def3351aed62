// The messages of /v3/watch.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>The message that starts a watch on /v3/watch.</summary>
internal sealed class WatchRequest
{
    [JsonProperty("create_request")]
    public WatchCreateRequest? Create { get; set; }
}

/// <summary>The key or range to watch, the first revision, and the event types.</summary>
internal sealed class WatchCreateRequest
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }

    [JsonProperty("start_revision")]
    public long StartRevision { get; set; }

    [JsonProperty("progress_notify")]
    public bool ProgressNotify { get; set; }

    /// <summary>NOPUT, NODELETE, or null.</summary>
    [JsonProperty("filters")]
    public string[]? Filters { get; set; }

    [JsonProperty("prev_kv")]
    public bool PrevKv { get; set; }
}

/// <summary>One message of a watch: created, canceled, progress, or the events of whole revisions.</summary>
internal sealed class WatchResponse : Response
{
    [JsonProperty("created")]
    public bool Created { get; set; }

    [JsonProperty("canceled")]
    public bool Canceled { get; set; }

    [JsonProperty("compact_revision")]
    public long CompactRevision { get; set; }

    [JsonProperty("cancel_reason")]
    public string? CancelReason { get; set; }

    [JsonProperty("events")]
    public WatchEvent[] Events { get; set; } = [];
}

/// <summary>One change in a watch response. A put has no type in JSON.</summary>
internal sealed class WatchEvent
{
    /// <summary>PUT or DELETE.</summary>
    [JsonProperty("type")]
    public string Type { get; set; } = "PUT";

    [JsonProperty("kv")]
    public KeyValue Kv { get; set; } = new();

    [JsonProperty("prev_kv")]
    public KeyValue? PrevKv { get; set; }
}
