using System;
using System.Management.Automation;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

/// <summary>Works like [Credential], but prompts for a password only if the input is a user name. [Credential] also prompts for
/// each piped object that is not a credential; this attribute leaves these to the parameters that bind by property
/// name.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class CredentialTransformationAttribute : ArgumentTransformationAttribute
{
    private static readonly CredentialAttribute Asking = new();

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) is null or string or PSCredential
            ? Asking.Transform(engineIntrinsics, inputData)
            : throw new ArgumentTransformationMetadataException("Expected a PSCredential.", new PSInvalidCastException());
}
