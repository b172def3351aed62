using System;
using System.Management.Automation;
using System.Security;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Refuses a plain-text password or token without repeating it. PowerShell's own error would include it, and so write it
/// to $Error and transcripts.</summary>
public sealed class SecretTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) switch
        {
            null or "" => null,
            SecureString => inputData,
            _ => throw new ArgumentTransformationMetadataException(
                "Expected a SecureString, for example from Read-Host -AsSecureString or Get-Secret."),
        };
}
