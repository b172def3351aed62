using System.Text.Json.Serialization;

namespace Checking;

/// <summary>A response to a client. <paramref name="Revision"/> comes from its header: the revision of the state read,
/// or the new one. For compactions and leases it may also be a later one.</summary>
[JsonDerivedType(typeof(PutReply), "put")]
[JsonDerivedType(typeof(DeleteReply), "delete")]
[JsonDerivedType(typeof(ReadReply), "read")]
[JsonDerivedType(typeof(TxnReply), "txn")]
[JsonDerivedType(typeof(DoneReply), "done")]
public abstract record Reply(long Revision);

public sealed record PutReply(long Revision, Row? Previous = null) : Reply(Revision)
{
    public override string ToString() => $"revision {Revision}{(Previous is null ? "" : $", was {Previous}")}";
}

public sealed record DeleteReply(long Revision, long Deleted, IReadOnlyList<Row>? Previous = null) : Reply(Revision)
{
    public override string ToString() => $"revision {Revision}, {Deleted} deleted";
}

public sealed record ReadReply(long Revision, IReadOnlyList<Row> Rows, long Count, bool More = false) : Reply(Revision)
{
    /// <summary>A read that returned all existing rows.</summary>
    public static ReadReply Of(long revision, params Row[] rows) => new(revision, rows, rows.Length);

    public override string ToString() =>
        $"revision {Revision}, {Count} keys{(More ? ", more" : "")}: {string.Join("; ", Rows.Take(5))}{(Rows.Count > 5 ? "; …" : "")}";
}

public sealed record TxnReply(long Revision, bool Succeeded, IReadOnlyList<Reply> Replies) : Reply(Revision)
{
    public override string ToString() =>
        $"revision {Revision}, {(Succeeded ? "then" : "else")} [{string.Join("; ", Replies)}]";
}

/// <summary>The response to a compaction, or to the grant or revocation of a lease.</summary>
public sealed record DoneReply(long Revision) : Reply(Revision)
{
    public override string ToString() => $"revision {Revision}";
}
