using System;
using System.Management.Automation;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts time spans and durations such as 5m for an integer parameter. Rounds up to whole seconds.</summary>
public sealed class DurationTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>True if the parameter counts days instead of seconds.</summary>
    public bool InDays { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => Duration.Of(inputData) switch
    {
        null when KvValue.Plain(inputData) is "" => inputData,
        null when KvValue.Plain(inputData) is string text && !LanguagePrimitives.TryConvertTo<double>(text, out _) => throw Duration.Invalid(text),
        null => inputData,
        { } time when !InDays => Math.Ceiling((decimal)time.Ticks / TimeSpan.TicksPerSecond),
        { } time when time.Ticks % TimeSpan.TicksPerDay == 0 => time.Days,
        _ => throw new ArgumentTransformationMetadataException($"'{inputData}' is not a whole number of days."),
    };
}
