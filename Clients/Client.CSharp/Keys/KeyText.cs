using System.Text;

namespace Kv.Client;

internal static class KeyText
{
    /// <summary>Returns a key for a log message.</summary>
    public static string Printable(byte[] key) => Printable(Encoding.UTF8.GetString(key));

    /// <summary>Escapes control characters, so that text from other clients stays on one line.</summary>
    public static string Printable(string text) =>
        string.Concat(text.Select(letter => char.IsControl(letter) ? $"\\x{(int)letter:x2}" : $"{letter}"));
}
