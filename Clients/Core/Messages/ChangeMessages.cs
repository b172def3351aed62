// The messages of Kv's own service for changes, which etcd lacks.

using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

/// <summary>A transaction with higher limits, which only puts and deletes.</summary>
internal sealed record ApplyRequest : ApiRequest<TxnResponse>, IWrite
{
    public override Route Route =>
        new("Apply", "/v3/changes/apply", IsRepeatable: CheckOnly || Id is not null);

    public TxnRequest Txn { get; init; } = new();

    /// <summary>Further conditions.</summary>
    public KeyCount[] Counts { get; init; } = [];

    /// <summary>The cluster applies only one request with this id, and repeats its response.</summary>
    public byte[]? Id { get; init; }

    /// <summary>A revision from before the first attempt.</summary>
    public long AfterRevision { get; init; }

    public bool CheckOnly { get; init; }

    /// <summary>Allows the change to exceed the limit for watchers.</summary>
    public bool AllowLarge { get; init; }

    public int? CountWrittenBytes() => CheckOnly ? null : Txn.CountWrittenBytes();

    public override IEnumerable<string> Subjects() => Txn.Subjects();
}

/// <summary>The condition that a range has exactly this many keys.</summary>
internal sealed record KeyCount(byte[] Key, byte[] RangeEnd, long Count);

internal sealed record ChangeListRequest : ApiRequest<ChangeListResponse>
{
    public override Route Route => Route.Repeatable("ListChanges", "/v3/changes/list");

    public byte[] Key { get; init; } = [];

    public byte[]? RangeEnd { get; init; }

    public long MaxRevision { get; init; }

    public long MinRevision { get; init; }

    /// <summary>The maximum number of revisions.</summary>
    public long Limit { get; init; }

    public bool KeysOnly { get; init; }

    /// <summary>Whether to list all revisions of the command that has made the one requested
    /// revision.</summary>
    public bool WholeChange { get; init; }

    public byte[]? PageToken { get; init; }

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed class ChangeListResponse : Response
{
    public ChangeRecord[] Changes { get; set; } = [];

    /// <summary>Empty on the last page. The next page may continue the last revision of this one.</summary>
    public byte[] PageToken { get; set; } = [];
}

/// <summary>What one revision did to a range of keys, and who made it.</summary>
internal sealed record ChangeRecord
{
    public long Revision { get; init; }

    /// <summary>Milliseconds since 1970; 0 if unknown.</summary>
    public long Time { get; init; }

    public string User { get; init; } = "";

    /// <summary>The domain account or the subject of the token with which the user logged in.</summary>
    public string Principal { get; init; } = "";

    public string Comment { get; init; } = "";

    /// <summary>The first revision of the same command; 0 if this is the first.</summary>
    public long Continues { get; init; }

    /// <summary>The revision that this one reverts; 0 if it is not an undo.</summary>
    public long Undoes { get; init; }

    /// <summary>Whether the command may have other revisions, which are unknown.</summary>
    public bool IsFragment { get; init; }

    public WatchEvent[] Events { get; init; } = [];

    public long FirstRevision => Continues > 0 ? Continues : Revision;

    public DateTimeOffset? Moment => Time == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(Time);
}
