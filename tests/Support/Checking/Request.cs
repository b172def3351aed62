// The requests that the checkers support. Their names differ from etcd's protocol messages, which test harnesses also
// use.
using System.Text.Json.Serialization;

namespace Checking;

[JsonDerivedType(typeof(Put), "put")]
[JsonDerivedType(typeof(DeleteRange), "delete")]
[JsonDerivedType(typeof(ReadRange), "read")]
[JsonDerivedType(typeof(Txn), "txn")]
[JsonDerivedType(typeof(Compact), "compact")]
[JsonDerivedType(typeof(GrantLease), "grant")]
[JsonDerivedType(typeof(RevokeLease), "revoke")]
public abstract record Request;

public sealed record Put(string Key, string Value, long Lease = 0, bool PrevKv = false) : Request
{
    public override string ToString() => $"put {Key}={Value}{(Lease == 0 ? "" : $" lease {Lease:x}")}";
}

public sealed record DeleteRange(KeyRange Keys, bool PrevKv = false) : Request
{
    public override string ToString() => $"delete {Keys}";
}

/// <summary>Reads keys.</summary>
/// <param name="Revision">The revision to read; 0 for the newest.</param>
/// <param name="Serializable">True if any member may respond from local data.</param>
/// <param name="Limit">Maximum number of rows to return; 0 for all.</param>
public sealed record ReadRange(KeyRange Keys, long Revision = 0, bool Serializable = false, long Limit = 0) : Request
{
    public override string ToString() =>
        $"read {Keys}{(Revision == 0 ? "" : $" at {Revision}")}{(Serializable ? " serializable" : "")}{(Limit == 0 ? "" : $" limit {Limit}")}";
}

/// <summary>The field to compare. For a missing key, a value comparison is false, and all other fields are 0.</summary>
public enum CompareTarget
{
    Value,
    Version,
    Create,

    /// <summary>The revision of the last write.</summary>
    Mod,
    Lease,
}

/// <summary>The operator of a comparison; <see cref="Less"/> means that the actual value is less.</summary>
public enum CompareSign
{
    Equal,
    NotEqual,
    Less,
    Greater,
}

/// <summary>A comparison in a transaction. For a range, it must hold for every key in it.</summary>
public sealed record Compare(KeyRange Keys, CompareTarget Target, CompareSign Sign, long Number = 0, string Value = "")
{
    public override string ToString() =>
        $"{Target}({Keys}) {Sign} {(Target == CompareTarget.Value ? Value : Number)}";
}

/// <summary>A transaction of puts, deletions, and reads of the current state.</summary>
public sealed record Txn(IReadOnlyList<Compare> Compares, IReadOnlyList<Request> Then, IReadOnlyList<Request> Else) : Request
{
    public override string ToString() =>
        $"txn if [{string.Join("; ", Compares)}] then [{string.Join("; ", Then)}] else [{string.Join("; ", Else)}]";
}

/// <summary>Compacts the history before a revision.</summary>
public sealed record Compact(long Revision) : Request
{
    public override string ToString() => $"compact {Revision}";
}

/// <summary>Grants a lease. An id may be used only once, also across histories.</summary>
public sealed record GrantLease(long Lease) : Request
{
    public override string ToString() => $"grant lease {Lease:x}";
}

/// <summary>Revokes a lease and removes its keys.</summary>
public sealed record RevokeLease(long Lease) : Request
{
    public override string ToString() => $"revoke lease {Lease:x}";
}
