using System;
using System.Collections;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts text, numbers and objects to ids of leases or members. etcdctl's tables use hexadecimal and its JSON
/// decimal, so text is parsed as hexadecimal if it starts with 0x, contains a letter from a to f, or has 16 digits like the lease
/// ids of etcdctl.</summary>
/// <param name="property">The property that contains an object's id: LeaseId or MemberId.</param>
public sealed class IdTransformationAttribute(string property)
    : ArgumentTransformationAttribute, IArgumentRule
{
    internal const string OfLease = "LeaseId";
    internal const string OfMember = "MemberId";

    private const int PaddedLength = 16;

    /// <summary>The property that contains an object's id.</summary>
    public string Property { get; } = property;

    /// <summary>True for a parameter that takes an array. Its value then keeps the cluster of the
    /// objects.</summary>
    public bool IsList { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        // PowerShell cannot pass null as a number.
        if (Property == OfLease && !IsList && KvValue.Plain(inputData) is null)
        {
            return long.MinValue;
        }

        var ids = IdsOf(inputData);
        var type = Property == OfLease ? typeof(long[]) : typeof(ulong[]);
        return IsList
            && KvClusterItem.OriginsOf(inputData).Any()
            && LanguagePrimitives.TryConvertTo(ids, type, out var list)
            ? KvClusterItem.Converted(inputData, list)
            : ids;
    }

    string? IArgumentRule.FindProblem(object? argument) =>
        argument is long.MinValue ? ArgumentRules.Empty : null;

    private object? IdsOf(object? inputData)
    {
        // PowerShell parses some hexadecimal ids, such as 1234e56 and 1234567d, as other numbers.
        var value = NumberLiteral.Typed(inputData) is { } typed && typed.All(Uri.IsHexDigit) ? typed : KvValue.Plain(inputData);
        return value switch
        {
            string text => Parse(text),
            // PowerShell parses 0x8e9e05c52164694d and other literals with the highest bit set as negative numbers.
            int number and < 0 when Property == OfMember => (ulong)(uint)number,
            long number => Id(unchecked((ulong)number)),
            ulong number => Id(number),
            null or ValueType => value,
            IEnumerable items => items.Cast<object?>().Select(IdsOf).ToArray(),
            _ => PSObject.AsPSObject(inputData).Properties[Property] is { } id ? IdsOf(id.Value) : value,
        };
    }

    /// <summary>Returns invalid ids unchanged, so that the parameter binder reports its usual error.</summary>
    private object Parse(string text)
    {
        var trimmed = text.Trim();
        var isMarked = trimmed.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        var digits = isMarked ? trimmed.Substring(2) : trimmed;
        var isHex = isMarked || digits.Length == PaddedLength || digits.Any(static c => !char.IsDigit(c));
        return ulong.TryParse(
            digits, isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? Id(id)
            : text;
    }

    /// <summary>Keeps the bits and uses the server's type: lease ids are signed.</summary>
    private object Id(ulong bits)
    {
        var signed = unchecked((long)bits);
        return Property == OfLease ? signed : bits;
    }
}
