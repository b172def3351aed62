using System;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Parses durations with units, such as 30s, 7d and 1h30m.</summary>
internal static class Duration
{
    /// <summary>24 days: the timers of .NET Framework count milliseconds in 31 bits.</summary>
    public const int WaitSecondsMax = 24 * 86400;

    private static readonly Regex Parts = new(
        @"^\s*((?<count>[0-9]+(\.[0-9]+)?|\.[0-9]+)\s*(?<unit>ms|s|m|h|d)\s*)+\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>PowerShell reads these as the type suffixes of integers, so 1y would last one second.</summary>
    private static readonly Regex OtherUnit = new(@"[0-9](y|us)\s*\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>Returns null unless the argument is a time span, or text with units or colons.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The duration is too long, or has an unsupported unit.</exception>
    public static TimeSpan? Of(object? argument) => KvValue.AsTyped(argument) switch
    {
        TimeSpan time => time,
        string text when Parts.Match(text) is { Success: true } match => FromSeconds(
            match.Groups["count"].Captures.Cast<Capture>().Zip(match.Groups["unit"].Captures.Cast<Capture>(), Seconds).Sum()),
        string text when text.Contains(":") && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time) => time,
        string text when OtherUnit.IsMatch(text) => throw Invalid(text),
        _ => null,
    };

    /// <exception cref="ArgumentTransformationMetadataException">The duration is too long.</exception>
    public static TimeSpan FromSeconds(double seconds) => Math.Abs(seconds) < TimeSpan.MaxValue.TotalSeconds
        ? TimeSpan.FromTicks((long)Math.Round(seconds * TimeSpan.TicksPerSecond))
        : throw new ArgumentTransformationMetadataException(FormattableString.Invariant($"{seconds} seconds exceed the maximum time span."));

    /// <summary>The inner exception lets the binder try the properties of a piped object next.</summary>
    public static ArgumentTransformationMetadataException Invalid(string text)
    {
        var message = $"'{text}' is not a duration. Use a number, a time span, or a unit as in 30s, 5m, 2h or 7d.";
        return new(message, new PSInvalidCastException(message));
    }

    private static double Seconds(Capture count, Capture unit) =>
        double.Parse(count.Value, CultureInfo.InvariantCulture)
        * unit.Value.ToUpperInvariant() switch { "MS" => 0.001, "S" => 1, "M" => 60, "H" => 3600, _ => 86400 };
}
