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
            // The reader replaces invalid UTF-16, and takes UTF-16 without a mark for text with zero bytes.
            var text = reader.ReadToEnd();
            var isReplaced = reader.CurrentEncoding is not UTF8Encoding && text.Contains("\uFFFD");
            return isReplaced || text.Contains("\0") ? null : text;
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }
}
