// Makes text from the store safe for terminals. Keys and values can contain control sequences that change colors, clear the
// screen, set the window title, or reverse the text direction.

using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Errors;

internal static class Printable
{
    // A low surrogate without a high one stands for a byte that is not text.
    private const string Unsafe =
        @"[\p{Cc}-[\t\r\n]]|\r(?!\n)|[\u061C\u200E\u200F\u2028-\u202E\u2066-\u2069]"
        + @"|(?<![\uD800-\uDBFF])[\uDC80-\uDCFF]";

    /// <summary>All white space and invisible characters, except for the spaces between other
    /// characters.</summary>
    private const string Blank = @"[\s\u00AD\u200B\u2060\uFEFF-[ ]]|^ | \z";

    /// <summary>For messages: keeps line breaks and tabs, and escapes other control characters.</summary>
    public static string Text(string text) =>
        IsPrintableAscii(text) ? text : Regex.Replace(text, Unsafe, static found => Escape(found.Value[0]));

    /// <summary>For tables: the same on a single line.</summary>
    public static string Line(string text) => Text(text).Replace("\r\n", " ").Replace('\n', ' ').Replace('\t', ' ');

    /// <summary>For differences: a single line in which texts that differ in white space look different.
    /// The escapes are PowerShell's, because \n and \t are common in paths and in JSON.</summary>
    public static string Exact(string text) => Text(Regex.Replace(text, Blank, static one => one.Value switch
    {
        "\r" => "`r",
        "\n" => "`n",
        "\t" => "`t",
        var other => Escape(other[0]),
    }));

    /// <summary>Most texts pass this test, and the first regular expression of a process is slow.</summary>
    private static bool IsPrintableAscii(string text)
    {
        foreach (var c in text)
        {
            if (c is < ' ' or > '~')
            {
                return false;
            }
        }

        return true;
    }

    private static string Escape(char c) =>
        c < 0x80 || char.IsLowSurrogate(c) ? $@"\x{c & 0xFF:x2}" : $@"\u{(int)c:x4}";
}
