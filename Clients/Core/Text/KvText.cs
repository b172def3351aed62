using System.Text;
using System.Text.RegularExpressions;

namespace Kv.Client.Core.Text;

/// <summary>Converts keys and values, which are bytes, to text and back without loss. Each byte that is not
/// valid UTF-8 becomes a lone surrogate U+DC80..U+DCFF. Valid UTF-8 never decodes to these, so the text
/// encodes to exactly the same bytes.</summary>
internal static class KvText
{
    private const char FirstEscape = '\uDC80';
    private const char LastEscape = '\uDCFF';
    private const int EscapeBase = 0xDC00;

    private static readonly UTF8Encoding Strict = new(false, true);
    private static readonly UTF8Encoding Lenient = new(false, false);

    /// <summary>Decodes bytes to text, and escapes each byte that is not valid UTF-8.</summary>
    public static string Decode(byte[] bytes)
    {
        try
        {
            return Strict.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            return DecodeEscaping(bytes);
        }
    }

    /// <summary>Encodes text; the exact inverse of <see cref="Decode"/>.</summary>
    public static byte[] Encode(string text) => IsText(text) ? Lenient.GetBytes(text) : EncodeEscaped(text);

    /// <summary>True if the decoded text contains no escaped byte.</summary>
    public static bool IsText(string decoded)
    {
        for (var i = 0; i < decoded.Length; i++)
        {
            if (IsPair(decoded, i))
            {
                i++;
            }
            else if (IsEscape(decoded[i]))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsEscape(char c) => c >= FirstEscape && c <= LastEscape;

    private static bool IsPair(string text, int i) =>
        i + 1 < text.Length && char.IsSurrogatePair(text[i], text[i + 1]);

    private static string DecodeEscaping(byte[] bytes)
    {
        var text = new StringBuilder(bytes.Length);
        var i = 0;
        while (i < bytes.Length)
        {
            var length = bytes[i] switch { < 0xC0 => 1, < 0xE0 => 2, < 0xF0 => 3, _ => 4 };
            if (DecodeCharacter(bytes, i, length) is { } character)
            {
                text.Append(character);
                i += length;
            }
            else
            {
                text.Append((char)(EscapeBase + bytes[i]));
                i++;
            }
        }

        return text.ToString();
    }

    private static byte[] EncodeEscaped(string text)
    {
        // Plain text and single escapes alternate. After a high surrogate, the character is part of a pair.
        var parts = Regex.Split(text, @"(?<![\uD800-\uDBFF])([\uDC80-\uDCFF])");
        return [.. parts.SelectMany(
            (part, i) => i % 2 == 0 ? Lenient.GetBytes(part) : [(byte)(part[0] - EscapeBase)])];
    }

    /// <summary>Returns null if these bytes are not one character in UTF-8.</summary>
    private static string? DecodeCharacter(byte[] bytes, int start, int length)
    {
        var text = Lenient.GetString(bytes, start, Math.Min(length, bytes.Length - start));
        // The decoder replaces invalid bytes with U+FFFD, which is also a valid character of three bytes.
        var isValid = !text.Contains('\uFFFD')
            || (text.Length == 1 && start + 2 < bytes.Length && bytes[start] == 0xEF);
        return isValid ? text : null;
    }
}
