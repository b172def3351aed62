using System;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Refuses a typed time that has two meanings, and accepts the suffix UTC. A date with slashes begins with the month, because
/// PowerShell converts dates to text that way.</summary>
public sealed class TimeTransformationAttribute : ArgumentTransformationAttribute, IArgumentRule
{
    /// <summary>Stands for an empty argument. A script may pass the minimum itself, for "since
    /// ever".</summary>
    private static readonly DateTime Unset = DateTime.MinValue.AddTicks(1);

    /// <summary>True for a parameter for which null means that there is no time.</summary>
    public bool AllowsNull { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (KvValue.Plain(inputData) is "" || (inputData is null && !AllowsNull))
        {
            return Unset;
        }

        if (KvValue.Plain(inputData) is not string text)
        {
            return inputData;
        }

        if (Regex.IsMatch(text, @"(?:^|\s)0?(1[0-2]|[1-9])[-.] ?(?!0?\1\b)0?(1[0-2]|[1-9])\b"))
        {
            throw new ArgumentTransformationMetadataException($"The order of day and month in '{text}' is ambiguous. Write the date like 2026-12-22.");
        }

        text = Regex.Replace(text, @"\s*UTC\s*$", " +00:00", RegexOptions.IgnoreCase);
        return LanguagePrimitives.TryConvertTo(text, out DateTime time) && time.Kind == DateTimeKind.Unspecified
            && (TimeZoneInfo.Local.IsAmbiguousTime(time) || TimeZoneInfo.Local.IsInvalidTime(time))
            ? throw new ArgumentTransformationMetadataException($"'{text}' is ambiguous, because the clocks changed then. Add an offset such as +02:00, or UTC.")
            : text;
    }

    string? IArgumentRule.FindProblem(object? argument) =>
        Unset.Equals(argument) ? ArgumentRules.Empty : null;
}
