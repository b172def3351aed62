using System.Globalization;
using System.Numerics;

namespace Kv.PowerShell.Client;

/// <summary>The plain spelling of numbers, such as -12 or 0.5. It has no plus sign, exponent, spaces or
/// needless zeros, and is the same in every culture. Each number has exactly one.</summary>
internal static class PlainNumber
{
    /// <summary>From 2^53, a double cannot hold every integer.</summary>
    private const double ExactLimit = 9007199254740992;

    private const string AllDecimalPlaces = "0.############################";

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Returns the long, BigInteger or decimal with this plain spelling, or null.</summary>
    public static object? Parse(string text)
    {
        var number = ParseAny(text);
        return Format(number) == text ? number : null;
    }

    /// <summary>True for a number in any spelling, such as 007 or 1.10.</summary>
    public static bool IsNumeric(string text) => ParseAny(text) is not null;

    /// <summary>Returns null for other objects, and for a double that has no exact plain spelling.</summary>
    public static string? Format(object? number) => number switch
    {
        long or BigInteger => ((IFormattable)number).ToString(null, Culture),
        decimal fraction => fraction.ToString(AllDecimalPlaces, Culture),
        double real when Math.Abs(real) < ExactLimit => FormatReal(real),
        _ => null,
    };

    private static string? FormatReal(double real)
    {
        var text = Format(decimal.Parse(real.ToString("R", Culture), NumberStyles.Float, Culture))!;
        return double.Parse(text, Culture) == real ? text : null;
    }

    private static object? ParseAny(string text)
    {
        if (long.TryParse(text, NumberStyles.Integer, Culture, out var integer))
        {
            return integer;
        }

        if (BigInteger.TryParse(text, NumberStyles.Integer, Culture, out var large))
        {
            return large;
        }

        return decimal.TryParse(text, NumberStyles.Float, Culture, out var fraction) ? fraction : null;
    }
}
