using System.Globalization;
using System.Numerics;

namespace Kv.PowerShell.Values;

/// <summary>The plain spelling of numbers, such as -12 or 0.5. It has no plus sign, exponent, spaces or
/// needless zeros, and is the same in every culture. Each number has exactly one.</summary>
internal static class PlainNumber
{
    /// <summary>From 2^53, a double cannot hold every integer.</summary>
    private const double ExactLimit = 9007199254740992;

    /// <summary>A double reproduces every number with this many significant digits. PowerShell shows that
    /// many.</summary>
    private const int DoubleDigits = 15;

    /// <summary>A result with at most this many significant digits contains no rounding error.</summary>
    private const int ShortDigits = 12;

    /// <summary>The relative error of a few calculations with doubles.</summary>
    private const decimal RoundingError = 5e-16m;

    private const string AllDecimalPlaces = "0.############################";

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Returns the long, BigInteger, double or decimal with this plain spelling, or null. A fraction
    /// is a double, like a literal in a script, because 0.1d is less than 0.1 on .NET 11. It is a decimal if
    /// the double would lose digits, or if its text would have an exponent.</summary>
    public static object? Parse(string text)
    {
        var number = ParseAny(text);
        if (Format(number) != text)
        {
            return null;
        }

        var real = number is decimal ? double.Parse(text, Culture) : 0;
        return number is decimal && real.ToString($"G{DoubleDigits}", Culture) == text ? real : number;
    }

    /// <summary>Removes the rounding error from the result of a calculation with a double, so that
    /// 100.1 - 100 is 0.1. Returns the shortest number within that error.</summary>
    public static object? Round(object? result, double operand)
    {
        var text = result switch
        {
            double real when Math.Abs(real) < ExactLimit => real.ToString("R", Culture),
            decimal fraction => fraction.ToString(Culture),
            _ => "",
        };
        if (DigitsOf(text) <= ShortDigits)
        {
            return result;
        }

        var exact = decimal.Parse(text, NumberStyles.Float, Culture);
        var error = RoundingError * Math.Max(Math.Abs(exact), (decimal)Math.Abs(operand));
        var places = 0;
        while (Math.Abs(Math.Round(exact, places) - exact) > error)
        {
            places++;
        }

        return Math.Round(exact, places);
    }

    /// <summary>Returns a fraction that <see cref="Parse"/> has returned as a double; null for any other
    /// value, and if the double would lose digits.</summary>
    public static double? ToDouble(object? value) => value switch
    {
        double real => real,
        decimal fraction when DigitsOf(Format(fraction)!) <= DoubleDigits => (double)fraction,
        _ => null,
    };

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

    private static int DigitsOf(string text) => text.Split('E')[0].Replace(".", "").Trim('-', '0').Length;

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
