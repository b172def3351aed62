// Passes text to a parser line by line, so that lines can be corrected and the exact text of numbers is available.

using System;
using System.Collections.Generic;
using System.IO;
using System.Text;

namespace Kv.Node.Options;

/// <param name="text">The text.</param>
/// <param name="change">Turns the lines, which include their line breaks, into the text for the parser.</param>
internal sealed class LineReader(TextReader text, Func<IEnumerable<string>, IEnumerable<string>> change) : TextReader
{
    private readonly IEnumerator<string> _lines = change(Lines(text)).GetEnumerator();
    private string _line = string.Empty;
    private int _given;

    /// <summary>Returns the word that ends at this column of the current line.</summary>
    public string WordBefore(int end)
    {
        var start = end;
        while (start > 0 && (char.IsLetterOrDigit(_line[start - 1]) || _line[start - 1] is '-' or '+' or '.'))
        {
            start--;
        }

        return _line.Substring(start, end - start);
    }

    public override int Read(char[] buffer, int index, int count)
    {
        if (_given == _line.Length && _lines.MoveNext())
        {
            (_line, _given) = (_lines.Current, 0);
        }

        var length = Math.Min(count, _line.Length - _given);
        _line.CopyTo(_given, buffer, index, length);
        _given += length;
        return length;
    }

    private static IEnumerable<string> Lines(TextReader text)
    {
        var line = new StringBuilder();
        for (int next; (next = text.Read()) >= 0;)
        {
            line.Append((char)next);
            if (next is '\n' or '\r')
            {
                yield return line.ToString();
                line.Clear();
            }
        }

        if (line.Length > 0)
        {
            yield return line.ToString();
        }
    }
}
