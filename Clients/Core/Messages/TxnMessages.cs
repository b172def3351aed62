using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

internal sealed record TxnRequest : ApiRequest<TxnResponse>, IWrite
{
    /// <summary>The number of operations that etcd takes by default.</summary>
    public const int OperationsDefault = 128;

    public override Route Route => new("Txn", "/v3/kv/txn", IsRepeatable: !HasWrites);

    public Compare[] Compare { get; set; } = [];

    public RequestOp[] Success { get; set; } = [];

    public RequestOp[] Failure { get; set; } = [];

    private bool HasWrites => RequestOp.AnyWrites(Success) || RequestOp.AnyWrites(Failure);

    /// <summary>Writes a key without making it permanent if it has a lease.</summary>
    /// <param name="after">Operations that follow the write.</param>
    public static TxnRequest KeepingLease(byte[] key, byte[] value, params RequestOp[] after) => new()
    {
        Compare = [new() { Target = CompareTarget.Lease, Key = key, Lease = 0 }],
        Success = [new() { Put = new() { Key = key, Value = value } }, .. after],
        Failure = [new() { Put = new() { Key = key, Value = value, IgnoreLease = true } }, .. after],
    };

    public int? CountWrittenBytes() => HasWrites
        ? Success.Concat(Failure).Sum(one => one.Put?.CountWrittenBytes() ?? one.Txn?.CountWrittenBytes())
        : null;

    public override IEnumerable<string> Subjects() => Success.Concat(Failure)
        .SelectMany(one => one.Request?.Subjects() ?? [])
        .Concat(Compare.Select(compare => KeyBytes.Describe(compare.Key, compare.RangeEnd)));
}

internal sealed class TxnResponse : Response
{
    public bool Succeeded { get; set; }

    public ResponseOp[] Responses { get; set; } = [];
}

internal enum CompareResult
{
    Equal,
    Greater,
    Less,
    NotEqual,
}

internal enum CompareTarget
{
    Version,
    Create,
    Mod,
    Value,
    Lease,
}

/// <summary>One comparison of a transaction. Only the operand of its target is set.</summary>
internal sealed class Compare
{
    public CompareResult Result { get; set; }

    public CompareTarget Target { get; set; }

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }

    public long? CreateRevision { get; set; }

    public long? ModRevision { get; set; }

    public long? Version { get; set; }

    public long? Lease { get; set; }

    public byte[]? Value { get; set; }

    /// <summary>The key was created at this revision; with 0, the key does not exist.</summary>
    public static Compare CreatedAt(byte[] key, long revision) =>
        new() { Target = CompareTarget.Create, Key = key, CreateRevision = revision };

    /// <summary>The key was last written at this revision; with 0, the key does not exist.</summary>
    public static Compare ModifiedAt(byte[] key, long revision) =>
        new() { Target = CompareTarget.Mod, Key = key, ModRevision = revision };

    /// <summary>No key of the range was written after this revision. A deletion goes unnoticed.</summary>
    public static Compare NotNewer(byte[] start, byte[] end, long revision) => new()
    {
        Target = CompareTarget.Mod,
        Result = CompareResult.Less,
        Key = start,
        RangeEnd = end,
        ModRevision = revision + 1,
    };
}

/// <summary>One operation of a transaction. Exactly one property is set.</summary>
internal sealed class RequestOp
{
    public RangeRequest? Range { get; set; }

    public PutRequest? Put { get; set; }

    public DeleteRangeRequest? DeleteRange { get; set; }

    public TxnRequest? Txn { get; set; }

    public IHasSubject? Request => Put ?? DeleteRange ?? Txn ?? (IHasSubject?)Range;

    public static bool AnyWrites(RequestOp[] operations) =>
        Array.Exists(operations, one => one.Range is null);
}

internal sealed class ResponseOp
{
    public RangeResponse? Range { get; set; }

    public Response? Put { get; set; }

    public DeleteRangeResponse? DeleteRange { get; set; }

    public TxnResponse? Txn { get; set; }
}
