using System;
using System.Globalization;
using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts durations such as 5m to time spans. Numbers are seconds; PowerShell would treat them as ticks. Other types use
/// the default conversion.</summary>
public sealed class SecondsTransformationAttribute : ArgumentTransformationAttribute, IArgumentRule
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => Duration.Of(inputData) ?? KvValue.Plain(inputData) switch
    {
        null or "" => TimeSpan.MinValue,
        string text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds)
            ? Duration.FromSeconds(seconds)
            : throw Duration.Invalid(text),
        IConvertible number when number.GetTypeCode() is >= TypeCode.SByte and <= TypeCode.Decimal =>
            Duration.FromSeconds(number.ToDouble(CultureInfo.InvariantCulture)),
        var other => other,
    };

    string? IArgumentRule.FindProblem(object? argument) =>
        TimeSpan.MinValue.Equals(argument) ? ArgumentRules.Empty : null;
}
