using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Accepts a time, or a duration such as 90d, which counts from now.</summary>
public sealed class DueDateTransformationAttribute : ArgumentTransformationAttribute, IArgumentRule
{
    /// <summary>Keeps the result within the range of dates.</summary>
    private static readonly TimeSpan SpanMax = TimeSpan.FromDays(1_000 * 365);

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (Duration.Of(inputData) is not { } span)
        {
            return new TimeTransformationAttribute().Transform(engineIntrinsics, inputData);
        }

        return span > TimeSpan.Zero && span < SpanMax ? DateTime.Now + span : DateTime.MinValue;
    }

    /// <summary>PowerShell converts a number such as 90 to a time in the year 1.</summary>
    string? IArgumentRule.FindProblem(object? argument) => argument is DateTime { Year: <= 1970 }
        ? "takes a date such as 2027-04-01, or a duration such as 90d"
        : null;
}
