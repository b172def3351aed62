using Kv.PowerShell.Calls;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>An operation of a transaction.</summary>
public sealed class KvOperation : KvClusterItem
{
    internal KvOperation(KvOperationType type, KeyRange keys, KeyWrite? write = null)
    {
        Type = type;
        (Range, Keys) = (keys, keys.Description);
        Write = write;
    }

    /// <summary>The type of the operation.</summary>
    public KvOperationType Type { get; }

    /// <summary>The key or keys, for example "prefix 'job/'".</summary>
    public string Keys { get; }

    /// <summary>The size of the value in bytes; null if the operation writes no plain value.</summary>
    public int? ValueSize => Write is { SecretType: null } ? Write.Value.Length : null;

    internal KeyRange Range { get; }

    /// <summary>Null unless the operation is a put.</summary>
    internal KeyWrite? Write { get; }

    /// <summary>For example "Put key 'a'".</summary>
    public override string ToString() => $"{Type} {Keys}";

    /// <param name="puts">The prepared writes of the transaction, from which a put takes the next.</param>
    internal RequestOp ToMessage(Queue<PutRequest> puts) => Type switch
    {
        KvOperationType.Put => new() { Put = puts.Dequeue() },
        KvOperationType.Remove => new() { DeleteRange = new() { Key = Range.Start, RangeEnd = Range.End } },
        _ => new() { Range = Range.ToRequest() },
    };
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
