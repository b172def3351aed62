using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Kv.Client;

/// <summary>Text that may contain bytes that are not UTF-8, as keys can. In a string, each such byte is a low surrogate without a high
/// one, so different keys are always different strings.</summary>
internal static class KeyText
{
    private const int Escape = 0xdc00;

    /// <summary>Returns a key for a log message.</summary>
    public static string Printable(byte[] key) => Printable(Encoding.UTF8.GetString(key));

    /// <summary>Escapes control characters, so that text from other clients stays on one line.</summary>
    public static string Printable(string text) =>
        string.Concat(text.Select(letter => char.IsControl(letter) ? $"\\x{(int)letter:x2}" : $"{letter}"));

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done)
            {
                text.Append(rune.ToString());
                bytes = bytes[length..];
            }
            else
            {
                text.Append((char)(Escape + bytes[0]));
                bytes = bytes[1..];
            }
        }

        return text.ToString();
    }

    public static bool HasSurrogates(string text) => text.AsSpan().ContainsAnyInRange('\ud800', '\udfff');

    public static byte[] Encode(string text)
    {
        if (!HasSurrogates(text))
        {
            return Encoding.UTF8.GetBytes(text);
        }

        var bytes = new ArrayBufferWriter<byte>();
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsLowSurrogate(text[i]))
            {
                bytes.Write([(byte)(text[i] - Escape)]);
                continue;
            }

            var length = char.IsSurrogatePair(text, i) ? 2 : 1;
            Encoding.UTF8.GetBytes(text.AsSpan(i, length), bytes);
            i += length - 1;
        }

        return bytes.WrittenSpan.ToArray();
    }
}
