using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Refuses a duration or an empty argument as a revision or a number of revisions. PowerShell would
/// convert 7d to 7, and an empty argument to 0.</summary>
public sealed class RevisionTransformationAttribute : ArgumentTransformationAttribute, IArgumentRule
{
    private const long Invalid = long.MinValue;

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        Duration.Of(inputData) is not null || KvValue.Plain(inputData) is null or "" ? Invalid : inputData;

    string? IArgumentRule.FindProblem(object? argument) => argument is Invalid
        ? "counts revisions, so it needs a plain number, but is empty or has a unit"
        : null;
}
