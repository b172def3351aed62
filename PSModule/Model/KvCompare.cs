using System;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>A comparison for a key, or for all keys of a selection. For a key that does not exist, version, revisions and lease
/// are 0, and every comparison of its value is false.</summary>
public sealed class KvCompare
{
    internal KvCompare(KeyRange keys, string target, KvCompareOperator compareOperator, object operand)
    {
        Keys = keys.Description;
        Target = target;
        Operator = compareOperator;
        var number = operand as long?;
        Operand = operand is byte[] bytes ? KvText.Decode(bytes) : FormattableString.Invariant($"{number}");
        Message = new Compare
        {
            Key = keys.Start,
            RangeEnd = keys.End,
            Target = (CompareTarget)Enum.Parse(typeof(CompareTarget), target),
            Result = (CompareResult)Enum.Parse(typeof(CompareResult), compareOperator.ToString()),
            Value = operand as byte[],
            Version = target == "Version" ? number : null,
            CreateRevision = target == "Create" ? number : null,
            ModRevision = target == "Mod" ? number : null,
            Lease = target == "Lease" ? number : null,
        };
    }

    /// <summary>The key or keys, for example "prefix 'job/'".</summary>
    public string Keys { get; }

    /// <summary>The compared property: Value, Version, Create, Mod or Lease.</summary>
    public string Target { get; }

    /// <summary>The comparison operator.</summary>
    public KvCompareOperator Operator { get; }

    /// <summary>The value to compare with.</summary>
    public string Operand { get; }

    internal Compare Message { get; }

    /// <summary>For example "Version of key 'a' Equal 0". Values of keys are hidden, since they may be secret.</summary>
    public override string ToString() => $"{Target} of {Keys} {Operator} {(Message.Value is null ? Operand : "***")}";
}

/// <summary>Compares a property of the key with the operand.</summary>
public enum KvCompareOperator
{
    /// <summary>The property equals the operand.</summary>
    Equal,

    /// <summary>The property differs from the operand.</summary>
    NotEqual,

    /// <summary>The property is greater than the operand.</summary>
    Greater,

    /// <summary>The property is less than the operand.</summary>
    Less,
}
