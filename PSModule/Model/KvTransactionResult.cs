using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>The result of a transaction.</summary>
public sealed class KvTransactionResult : KvClusterItem
{
    internal KvTransactionResult(bool succeeded, long revision, KvOperationResult[] results)
    {
        Succeeded = succeeded;
        Revision = revision;
        Result = results;
    }

    /// <summary>True if all comparisons were true, so that -Then ran and not -Else.</summary>
    public bool Succeeded { get; }

    /// <summary>The store's revision after the transaction.</summary>
    public long Revision { get; }

    /// <summary>The results of the operations, in order.</summary>
    public KvOperationResult[] Result { get; }

    private protected override IEnumerable<KvClusterItem?> Parts => Result.SelectMany(static one => one.Row);

    /// <summary>The branch taken and the revision.</summary>
    public override string ToString() =>
        System.FormattableString.Invariant($"{(Succeeded ? "Then" : "Else")} @{Revision}");
}

/// <summary>The result of one operation.</summary>
public sealed class KvOperationResult
{
    internal KvOperationResult(KvOperation operation, ResponseOp answer, ValueForm form)
    {
        Operation = operation;
        Count = answer.Range?.Count ?? answer.DeleteRange?.Deleted ?? 1;
        Row = [.. (answer.Range?.Kvs ?? []).Select(row => new KvKey(row, form))];
    }

    /// <summary>The operation.</summary>
    public KvOperation Operation { get; }

    /// <summary>The number of keys read, removed or written.</summary>
    public long Count { get; }

    /// <summary>The keys that the operation read.</summary>
    public KvKey[] Row { get; }

    /// <summary>The operation and the number of keys.</summary>
    public override string ToString() => $"{Operation} ({Count})";
}
