// Text in the notation of Go's standard library, which scripts around etcdctl parse.
using System.Buffers;
using System.Globalization;
using System.Text;
using Google.Protobuf;

namespace Kv.Ctl.Output;

internal static class GoText
{
    public static string Quote(string text) => Quote(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns a quoted string, in which bytes that are not printable text are escaped.</summary>
    public static string Quote(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder("\"");
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) != OperationStatus.Done)
            {
                text.Append(CultureInfo.InvariantCulture, $"\\x{bytes[0]:x2}");
                bytes = bytes[1..];
                continue;
            }

            bytes = bytes[length..];
            _ = rune.Value switch
            {
                '"' => text.Append("\\\""),
                '\\' => text.Append(@"\\"),
                '\a' => text.Append(@"\a"),
                '\b' => text.Append(@"\b"),
                '\f' => text.Append(@"\f"),
                '\n' => text.Append(@"\n"),
                '\r' => text.Append(@"\r"),
                '\t' => text.Append(@"\t"),
                '\v' => text.Append(@"\v"),
                _ when IsPrintable(rune) => text.Append(rune),
                < ' ' or 0x7f => text.Append(CultureInfo.InvariantCulture, $"\\x{rune.Value:x2}"),
                < 0x10000 => text.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}"),
                _ => text.Append(CultureInfo.InvariantCulture, $"\\U{rune.Value:x8}"),
            };
        }

        return text.Append('"').ToString();
    }

    /// <summary>Returns text that fits on a line: line breaks, tabs and bytes that are not text are escaped.</summary>
    public static string Escape(ByteString bytes) => Quote(bytes.Span)[1..^1].Replace("\\\"", "\"", StringComparison.Ordinal);

    /// <summary>Reads a string in double quotes, with Go's escapes.</summary>
    /// <returns>The bytes, and the length of the quoted text.</returns>
    /// <exception cref="FormatException">The text does not start with a complete quoted string.</exception>
    public static (byte[] Value, int Length) Unquote(ReadOnlySpan<char> text)
    {
        var bytes = new ArrayBufferWriter<byte>();
        for (var i = 1; i < text.Length; i++)
        {
            if (text[i] == '"')
            {
                return (bytes.WrittenSpan.ToArray(), i + 1);
            }

            if (text[i] == '\\')
            {
                i += Unescape(text[i..], bytes) - 1;
            }
            else
            {
                var length = char.IsHighSurrogate(text[i]) ? 2 : 1;
                Encoding.UTF8.GetBytes(text.Slice(i, length), bytes);
                i += length - 1;
            }
        }

        throw new FormatException("unexpected EOF");
    }

    /// <summary>Parses a decimal number, or one with the prefix 0x.</summary>
    public static long ParseInteger(string text) =>
        text.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
            ? Parse<long>("ParseInt", text, text.AsSpan(2), NumberStyles.AllowHexSpecifier, long.TryParse)
            : Parse<long>("ParseInt", text, text, NumberStyles.AllowLeadingSign, long.TryParse);

    public static long ParseLease(string text) =>
        Parse<long>("ParseInt", text, text, NumberStyles.AllowHexSpecifier, long.TryParse);

    public static ulong ParseMember(string text) =>
        Parse<ulong>("ParseUint", text, text, NumberStyles.AllowHexSpecifier, ulong.TryParse);

    private delegate bool TryParse<T>(ReadOnlySpan<char> text, NumberStyles style, IFormatProvider? culture, out T value);

    private static T Parse<T>(string function, string text, ReadOnlySpan<char> digits, NumberStyles style, TryParse<T> parse)
    {
        if (parse(digits, style, CultureInfo.InvariantCulture, out var value))
        {
            return value;
        }

        var isNumber = UInt128.TryParse(digits.TrimStart('-'), style & NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _);
        throw new FormatException(
            $"strconv.{function}: parsing {Quote(text)}: {(isNumber ? "value out of range" : "invalid syntax")}");
    }

    private static bool IsPrintable(Rune rune) => rune.Value == ' ' || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator);

    /// <summary>Writes the character of an escape sequence, and returns the length of the sequence.</summary>
    private static int Unescape(ReadOnlySpan<char> text, ArrayBufferWriter<byte> bytes)
    {
        var kind = text.Length > 1 ? text[1] : '\0';
        var simple = "abfnrtv\\\"'".IndexOf(kind, StringComparison.Ordinal);
        if (simple >= 0)
        {
            bytes.Write([(byte)"\a\b\f\n\r\t\v\\\"'"[simple]]);
            return 2;
        }

        var (start, digits, toBase) = kind switch
        {
            'x' => (2, 2, 16),
            'u' => (2, 4, 16),
            'U' => (2, 8, 16),
            >= '0' and <= '7' => (1, 3, 8),
            _ => throw new FormatException("invalid syntax"),
        };
        if (text.Length < start + digits)
        {
            throw new FormatException("unexpected EOF");
        }

        int value;
        try
        {
            value = Convert.ToInt32(text.Slice(start, digits).ToString(), toBase);
        }
        catch (Exception problem) when (problem is FormatException or ArgumentException or OverflowException)
        {
            throw new FormatException("invalid syntax", problem);
        }

        if (digits <= 3)
        {
            bytes.Write([(byte)value]);
        }
        else if (Rune.TryCreate(value, out var rune))
        {
            Encoding.UTF8.GetBytes(rune.ToString(), bytes);
        }
        else
        {
            throw new FormatException("invalid syntax");
        }

        return start + digits;
    }
}
