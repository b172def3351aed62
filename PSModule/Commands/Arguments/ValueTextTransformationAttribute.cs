using System;
using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts a value to the text that Set-KvKey would store, and refuses other objects. PowerShell would convert an
/// object to "@{port=80}".</summary>
public sealed class ValueTextTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var plain = KvValue.AsTyped(inputData);
        return plain is null ? null : KvValue.Text(plain)
            ?? throw new ArgumentTransformationMetadataException("The value has no single text form. Pass a string, for example from ConvertTo-Json.");
    }
}
