using System;
using System.Management.Automation;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

/// <summary>Refuses a duration or an empty string as a revision or a number of revisions. PowerShell would convert 7d to 7, and an
/// empty string to 0.</summary>
public sealed class RevisionTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        Duration.Of(inputData) is not null || KvValue.Plain(inputData) is ""
            ? throw new ArgumentTransformationMetadataException($"The parameter counts revisions, so it needs a plain number instead of '{inputData}'.")
            : inputData;
}
