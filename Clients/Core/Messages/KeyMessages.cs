using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

internal enum SortOrder
{
    None,
    Ascend,
    Descend,
}

internal enum SortTarget
{
    Key,
    Version,
    Create,
    Mod,
    Value,
}

internal sealed record RangeRequest : ApiRequest<RangeResponse>
{
    public override Route Route => Route.Repeatable("Range", "/v3/kv/range");

    public byte[] Key { get; set; } = [];

    /// <summary>The first key after the range; null for a single key.</summary>
    public byte[]? RangeEnd { get; set; }

    public long Limit { get; set; }

    public long Revision { get; set; }

    public SortOrder SortOrder { get; set; }

    public SortTarget SortTarget { get; set; }

    public bool Serializable { get; set; }

    public bool KeysOnly { get; set; }

    public bool CountOnly { get; set; }

    public long MinModRevision { get; set; }

    public long MaxCreateRevision { get; set; }

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed class RangeResponse : Response
{
    public KeyValue[] Kvs { get; set; } = [];

    public bool More { get; set; }

    public long Count { get; set; }
}

internal sealed class KeyValue
{
    public static readonly KeyValue Empty = new();

    public byte[] Key { get; set; } = [];

    public long CreateRevision { get; set; }

    public long ModRevision { get; set; }

    /// <summary>The event of a deletion has the version 0.</summary>
    public long Version { get; set; }

    public byte[] Value { get; set; } = [];

    public long Lease { get; set; }
}

internal sealed record PutRequest : ApiRequest<Response>, IWrite
{
    public override Route Route => Route.Once("Put", "/v3/kv/put");

    public byte[] Key { get; set; } = [];

    public byte[] Value { get; set; } = [];

    public long Lease { get; set; }

    public bool IgnoreLease { get; set; }

    public int? CountWrittenBytes() => Key.Length + Value.Length;

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, null)];
}

internal sealed record DeleteRangeRequest : ApiRequest<DeleteRangeResponse>, IWrite
{
    public override Route Route => Route.Once("DeleteRange", "/v3/kv/deleterange");

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }

    public bool PrevKv { get; set; }

    public int? CountWrittenBytes() => Key.Length;

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed class DeleteRangeResponse : Response
{
    public long Deleted { get; set; }

    public KeyValue[] PrevKvs { get; set; } = [];
}
