using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Kv.Node.Options;

/// <summary>Parses and formats flag values. Parsers throw a <see cref="FormatException"/> with the expected format;
/// the caller adds the name of the setting.</summary>
internal static partial class FlagValue
{
    private const string Units = "KMGT";

    /// <summary>Parses a whole number within inclusive limits.</summary>
    /// <exception cref="FormatException">The text is not such a number.</exception>
    public static long Integer(string text, long min, long max) =>
        IsInteger(text, out var number) && number >= min && number <= max
            ? number
            : throw new FormatException(max == long.MaxValue
                ? min == long.MinValue ? "expected a whole number" : $"expected a whole number of at least {min}"
                : $"expected a whole number from {min} to {max}");

    /// <summary>Parses a whole number in the notations of Go's flags and YAML: 8589934592, 8_589_934_592, 0x200000000,
    /// 0o17, 017 and 0b11. Also accepts 8.589934592e+09, which templates with floating-point numbers produce.</summary>
    public static bool IsInteger(string text, out long number)
    {
        var digits = text.Trim().Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();
        var isNegative = digits.StartsWith('-');
        var size = isNegative || digits.StartsWith('+') ? digits[1..] : digits;
        var (radix, prefix) = size switch
        {
            ['0', 'x', _, ..] => (16, 2),
            ['0', 'o', _, ..] => (8, 2),
            ['0', 'b', _, ..] => (2, 2),
            ['0', _, ..] when size.All(digit => digit is >= '0' and < '8') => (8, 1),
            _ => (10, 0),
        };
        var isNumber = radix == 10
            ? decimal.TryParse(size, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out var value)
            : IsInRadix(size[prefix..], radix, out value);
        value = isNegative ? -value : value;
        isNumber = isNumber && value is >= long.MinValue and <= long.MaxValue && value == decimal.Truncate(value);
        number = isNumber ? (long)value : 0;
        return isNumber;
    }

    /// <summary>Parses a number of bytes within the limits, with an optional unit. All units are powers of two: 8G,
    /// 8GB, 8Gi and 8GiB are equal.</summary>
    /// <exception cref="FormatException">The text is not such a number.</exception>
    public static long Bytes(string text, long min, long max)
    {
        if (WithUnit().Match(text.Trim()) is not { Success: true, Groups: var parts })
        {
            return Integer(text, min, max);
        }

        var unit = 1L << (10 * (1 + Units.IndexOf(parts[2].Value, StringComparison.OrdinalIgnoreCase)));
        var bytes = decimal.Truncate(decimal.Parse(parts[1].Value, CultureInfo.InvariantCulture) * unit);
        return Integer(bytes.ToString(CultureInfo.InvariantCulture), min, max);
    }

    /// <summary>Parses a duration in whole milliseconds, at least 1.</summary>
    /// <exception cref="FormatException">The text is not such a number.</exception>
    public static TimeSpan Milliseconds(string text) =>
        TimeSpan.FromMilliseconds(Integer(text, 1, int.MaxValue));

    /// <summary>Parses a boolean as written by Go's flag package or YAML.</summary>
    /// <exception cref="FormatException">The text is not a boolean.</exception>
    public static bool Boolean(string text) => text.Trim().ToLowerInvariant() switch
    {
        "1" or "t" or "true" or "y" or "yes" or "on" => true,
        _ when IsFalse(text) => false,
        _ => throw new FormatException("expected true or false"),
    };

    public static bool IsFalse(string text) => text.Trim().ToLowerInvariant() is "0" or "f" or "false" or "n" or "no" or "off";

    /// <summary>Parses one of several words, ignoring case.</summary>
    /// <returns>The word as written in <paramref name="allowed"/>.</returns>
    /// <exception cref="FormatException">The text is not one of the words.</exception>
    public static string Choice(string text, params string[] allowed) =>
        Array.Find(allowed, word => string.Equals(word, text.Trim(), StringComparison.OrdinalIgnoreCase))
        ?? throw new FormatException("expected " + string.Join(", ", allowed[..^1]) + " or " + allowed[^1]);

    /// <summary>Splits a comma-separated list, trims its items and removes empty ones.</summary>
    public static IReadOnlyList<string> List(string text) =>
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <exception cref="FormatException">An id is not hexadecimal.</exception>
    public static IReadOnlyList<ulong> ClusterIds(string text) =>
    [
        .. List(text).Select(item =>
            ulong.TryParse(item, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
                ? id
                : throw new FormatException("expected hexadecimal cluster ids, separated by commas")),
    ];

    /// <summary>Parses the host names and addresses of a certificate. Names may start with <c>*.</c>.</summary>
    public static IReadOnlyList<string> Hosts(string text) =>
        List(text).All(host => IPAddress.TryParse(host, out _)
            || Uri.CheckHostName(host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host) == UriHostNameType.Dns)
            ? List(text)
            : throw new FormatException("expected host names and addresses, separated by commas");

    /// <summary>Checks that a text is an http or https URL.</summary>
    /// <exception cref="FormatException">The text is not such a URL.</exception>
    public static string HttpUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" && url.Host.Length > 0
            ? text
            : throw new FormatException("expected a URL such as http://10.0.0.1:2379/v2/keys/_etcd/registry/token");

    /// <summary>Checks that a text is not empty.</summary>
    /// <exception cref="FormatException">The text is empty.</exception>
    public static string NonEmpty(string text) =>
        text.Length > 0 ? text : throw new FormatException("expected a non-empty value");

    /// <summary>Parses a release or minor release, and returns the minor release: 3.8 for v3.8.1.</summary>
    /// <exception cref="FormatException">The text is not a release.</exception>
    public static string MinorRelease(string text) =>
        text.Length == 0 ? ""
        : Version.TryParse(text.Trim().TrimStart('v'), out var release) ? $"{release.Major}.{release.Minor}"
        : throw new FormatException("expected a release such as 3.8");

    /// <summary>Formats a value for display.</summary>
    public static string Show(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => (string)value,
    };

    private static bool IsInRadix(string digits, int radix, out decimal value)
    {
        value = 0;
        foreach (var digit in digits)
        {
            var number = char.IsAsciiHexDigit(digit) ? Convert.ToInt32(digit.ToString(), 16) : radix;
            if (number >= radix || value > ulong.MaxValue)
            {
                return false;
            }

            value = (value * radix) + number;
        }

        return true;
    }

    [GeneratedRegex("^([0-9]{1,12}(?:[.][0-9]{1,12})?) ?([KMGT])i?B?$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex WithUnit();
}
