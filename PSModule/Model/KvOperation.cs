using Kv.PowerShell.Client;

namespace Kv.PowerShell.Model;

/// <summary>An operation of a transaction.</summary>
public sealed class KvOperation : KvClusterItem
{
    internal KvOperation(KvOperationType type, KeyRange keys, byte[]? value, long lease)
    {
        Type = type;
        (Range, Keys) = (keys, keys.Description);
        ValueSize = value?.Length;
        Message = type switch
        {
            KvOperationType.Put => new RequestOp { Put = new PutRequest { Key = keys.Start, Value = value ?? [], Lease = lease } },
            KvOperationType.Remove => new RequestOp
            {
                DeleteRange = new DeleteRangeRequest { Key = keys.Start, RangeEnd = keys.End },
            },
            _ => new RequestOp { Range = keys.ToRequest() },
        };
    }

    /// <summary>The type of the operation.</summary>
    public KvOperationType Type { get; }

    /// <summary>The key or keys, for example "prefix 'job/'".</summary>
    public string Keys { get; }

    /// <summary>The size of the value in bytes; null if the operation writes no value.</summary>
    public int? ValueSize { get; }

    internal KeyRange Range { get; }

    internal RequestOp Message { get; }

    /// <summary>For example "Put key 'a'".</summary>
    public override string ToString() => $"{Type} {Keys}";
}

/// <summary>The type of an operation.</summary>
public enum KvOperationType
{
    /// <summary>Reads keys.</summary>
    Get,

    /// <summary>Writes a key.</summary>
    Put,

    /// <summary>Removes keys.</summary>
    Remove,
}
