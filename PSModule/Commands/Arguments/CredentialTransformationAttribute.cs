using System;
using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Works like [Credential], but prompts for a password only if the input is a user name. [Credential] also prompts for
/// each piped object that is not a credential; this attribute leaves these to the parameters that bind by property
/// name.</summary>
public sealed class CredentialTransformationAttribute : ArgumentTransformationAttribute
{
    private static readonly CredentialAttribute Asking = new();

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) switch
        {
            // The cmdlet refuses an unset variable, which must not cause a prompt.
            null or "" => null,
            string or PSCredential => Asking.Transform(engineIntrinsics, inputData),
            _ => throw new ArgumentTransformationMetadataException(
                "Expected a PSCredential.", new PSInvalidCastException()),
        };
}
