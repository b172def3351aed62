using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Kv.Node.Console;

/// <summary>Finds a text in keys and values, ignoring case.</summary>
internal sealed class TextSearch
{
    private readonly byte[] _text;
    private readonly SearchValues<byte> _first;

    /// <summary>Null if comparing bytes is enough, which is faster.</summary>
    private readonly string? _letters;

    public TextSearch(ReadOnlySpan<byte> text)
    {
        _letters = Utf8.IsValid(text) && !Ascii.IsValid(text) ? Encoding.UTF8.GetString(text) : null;
        _text = text.ToArray();
        foreach (ref var letter in _text.AsSpan())
        {
            letter = Lower(letter);
        }

        _first = SearchValues.Create(_text is [var first, ..] ? [first, Upper(first)] : []);
    }

    public bool IsIn(ReadOnlySpan<byte> bytes)
    {
        if (_letters is not null)
        {
            return !Ascii.IsValid(bytes) && HasLetters(bytes, _letters);
        }

        while (bytes.Length >= _text.Length && _text.Length > 0)
        {
            var at = bytes[..^(_text.Length - 1)].IndexOfAny(_first);
            if (at < 0)
            {
                return false;
            }

            if (StartsWith(bytes[at..]))
            {
                return true;
            }

            bytes = bytes[(at + 1)..];
        }

        return _text.Length == 0;
    }

    private static bool HasLetters(ReadOnlySpan<byte> bytes, string letters)
    {
        var buffer = ArrayPool<char>.Shared.Rent(bytes.Length);
        var decoded = buffer.AsSpan(0, Encoding.UTF8.GetChars(bytes, buffer));
        var isFound = decoded.Contains(letters, StringComparison.OrdinalIgnoreCase);
        ArrayPool<char>.Shared.Return(buffer);
        return isFound;
    }

    private static byte Lower(byte letter) => letter is >= (byte)'A' and <= (byte)'Z' ? (byte)(letter | 0x20) : letter;

    private static byte Upper(byte letter) => letter is >= (byte)'a' and <= (byte)'z' ? (byte)(letter & ~0x20) : letter;

    private bool StartsWith(ReadOnlySpan<byte> bytes)
    {
        for (var i = 0; i < _text.Length; i++)
        {
            if (Lower(bytes[i]) != _text[i])
            {
                return false;
            }
        }

        return true;
    }
}
