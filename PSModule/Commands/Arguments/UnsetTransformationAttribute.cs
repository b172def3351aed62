using System;
using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Replaces null and empty text, which come from unset variables. PowerShell would turn a switch on
/// for null, and would fail to convert them to other types before the cmdlet can end the script.</summary>
/// <param name="replacement">A harmless value, or one that the cmdlet refuses.</param>
public sealed class UnsetTransformationAttribute(object? replacement) : ArgumentTransformationAttribute
{
    /// <summary>The value that the parameter gets instead.</summary>
    public object? Replacement { get; } = replacement;

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) is null or "" ? Replacement : inputData;
}
