// Reads text as Windows, Excel and editors save it: UTF-8, or any Unicode encoding with a byte order mark.

using System.IO;
using System.Text;

namespace Kv.PowerShell.Local;

internal static class TextFile
{
    /// <summary>Without its own byte order mark, the encoding is not used for a file with one.</summary>
    public static readonly UTF8Encoding Strict = new(true, throwOnInvalidBytes: true);

    /// <summary>Returns the text of a file; null if it is not text.</summary>
    public static string? TryDecode(byte[] file)
    {
        using var reader = new StreamReader(new MemoryStream(file), Strict);
        try
        {
            // Windows PowerShell's reader drops an incomplete last character, so it only reads the mark.
            reader.Peek();
            var text = reader.CurrentEncoding.GetString(file);

            // Invalid UTF-16 is replaced, and UTF-16 without a mark looks like text with zero bytes.
            var isReplaced = reader.CurrentEncoding is not UTF8Encoding && text.Contains("\uFFFD");
            if (isReplaced || text.Contains("\0"))
            {
                return null;
            }

            return text.Length > 0 && text[0] == '\uFEFF' ? text.Substring(1) : text;
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }
}
