// The messages of /v3/kv.

using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

/// <summary>For /v3/kv/range: one key or a range of keys.</summary>
internal sealed class RangeRequest
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }

    [JsonProperty("limit")]
    public long Limit { get; set; }

    [JsonProperty("revision")]
    public long Revision { get; set; }

    /// <summary>ASCEND, DESCEND, or null.</summary>
    [JsonProperty("sort_order")]
    public string? SortOrder { get; set; }

    /// <summary>KEY, VERSION, CREATE, MOD, VALUE, or null.</summary>
    [JsonProperty("sort_target")]
    public string? SortTarget { get; set; }

    [JsonProperty("serializable")]
    public bool Serializable { get; set; }

    [JsonProperty("keys_only")]
    public bool KeysOnly { get; set; }

    [JsonProperty("count_only")]
    public bool CountOnly { get; set; }

    [JsonProperty("min_mod_revision")]
    public long MinModRevision { get; set; }

    [JsonProperty("max_create_revision")]
    public long MaxCreateRevision { get; set; }

    public RangeRequest Clone() => (RangeRequest)MemberwiseClone();
}

internal sealed class RangeResponse : Response
{
    [JsonProperty("kvs")]
    public KeyValue[] Kvs { get; set; } = [];

    [JsonProperty("more")]
    public bool More { get; set; }

    [JsonProperty("count")]
    public long Count { get; set; }
}

/// <summary>A key with its value and metadata.</summary>
internal sealed class KeyValue
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("create_revision")]
    public long CreateRevision { get; set; }

    [JsonProperty("mod_revision")]
    public long ModRevision { get; set; }

    [JsonProperty("version")]
    public long Version { get; set; }

    [JsonProperty("value")]
    public byte[] Value { get; set; } = [];

    [JsonProperty("lease")]
    public long Lease { get; set; }
}

internal sealed class PutRequest
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("value")]
    public byte[] Value { get; set; } = [];

    [JsonProperty("lease")]
    public long Lease { get; set; }

    [JsonProperty("ignore_lease")]
    public bool IgnoreLease { get; set; }
}

internal sealed class PutResponse : Response;

internal sealed class DeleteRangeRequest
{
    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }

    [JsonProperty("prev_kv")]
    public bool PrevKv { get; set; }
}

internal sealed class DeleteRangeResponse : Response
{
    [JsonProperty("deleted")]
    public long Deleted { get; set; }

    [JsonProperty("prev_kvs")]
    public KeyValue[] PrevKvs { get; set; } = [];
}

internal sealed class TxnRequest
{
    [JsonProperty("compare")]
    public Compare[]? Compare { get; set; }

    [JsonProperty("success")]
    public RequestOp[]? Success { get; set; }

    [JsonProperty("failure")]
    public RequestOp[]? Failure { get; set; }

    /// <summary>Writes a key without making it permanent if it has a lease.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value.</param>
    /// <param name="after">Operations that follow the write.</param>
    public static TxnRequest KeepingLease(byte[] key, byte[] value, params RequestOp[] after) => new()
    {
        Compare = [new() { Target = "LEASE", Key = key, Lease = 0 }],
        Success = [new() { Put = new() { Key = key, Value = value } }, .. after],
        Failure = [new() { Put = new() { Key = key, Value = value, IgnoreLease = true } }, .. after],
    };
}

internal sealed class TxnResponse : Response
{
    [JsonProperty("succeeded")]
    public bool Succeeded { get; set; }

    [JsonProperty("responses")]
    public ResponseOp[] Responses { get; set; } = [];
}

/// <summary>One comparison of a transaction. Exactly one operand is set; operands are nullable so that 0 is serialized.</summary>
internal sealed class Compare
{
    [JsonProperty("result")]
    public string Result { get; set; } = "EQUAL";

    [JsonProperty("target")]
    public string Target { get; set; } = "CREATE";

    [JsonProperty("key")]
    public byte[] Key { get; set; } = [];

    [JsonProperty("create_revision")]
    public long? CreateRevision { get; set; }

    [JsonProperty("mod_revision")]
    public long? ModRevision { get; set; }

    [JsonProperty("version")]
    public long? Version { get; set; }

    [JsonProperty("lease")]
    public long? Lease { get; set; }

    [JsonProperty("value")]
    public byte[]? Value { get; set; }

    [JsonProperty("range_end")]
    public byte[]? RangeEnd { get; set; }
}

/// <summary>One operation of a transaction; exactly one property is set.</summary>
internal sealed class RequestOp
{
    [JsonProperty("request_range")]
    public RangeRequest? Range { get; set; }

    [JsonProperty("request_put")]
    public PutRequest? Put { get; set; }

    [JsonProperty("request_delete_range")]
    public DeleteRangeRequest? DeleteRange { get; set; }

    [JsonProperty("request_txn")]
    public TxnRequest? Txn { get; set; }

    public static bool AnyWrites(RequestOp[]? operations) =>
        operations is not null && System.Array.Exists(operations, static one => one.Range is null);
}

/// <summary>The response of one operation of a transaction.</summary>
internal sealed class ResponseOp
{
    [JsonProperty("response_range")]
    public RangeResponse? Range { get; set; }

    [JsonProperty("response_put")]
    public PutResponse? Put { get; set; }

    [JsonProperty("response_delete_range")]
    public DeleteRangeResponse? DeleteRange { get; set; }

    [JsonProperty("response_txn")]
    public TxnResponse? Txn { get; set; }
}
