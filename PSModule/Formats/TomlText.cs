// Rewrites the additions of TOML 1.1 as TOML 1.0. The versions of Tomlyn that read 1.1 depend on System.Text.Json 10, which neither
// Windows PowerShell nor PowerShell 7.4 includes.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tomlyn.Syntax;

namespace Kv.Formats;

internal sealed class TomlText
{
    /// <summary>Splits a text into tokens. An unclosed string is also one token, so no text is searched twice.</summary>
    private static readonly Regex Token = new(
        """"
        (?<basic>"""(?>[^"\\]+|\\[\s\S]|""?(?!"))*"{0,5}|"(?>[^"\\\n]+|\\.)*"?)
        |'''(?>[^']+|''?(?!'))*'{0,5}|'[^'\n]*'?
        |(?<gap>(?>[ \t]+|\r?\n|\#[^\x00-\x08\x0A-\x1F\x7F]*)+)
        |(?<minutes>((?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})[Tt ])?([01][0-9]|2[0-3]):[0-5][0-9]
            (?(date)([Zz]|[+-]([01][0-9]|2[0-3]):[0-5][0-9])?)(?=[ \t]*([,\]}\#\r\n]|\z)))
        |[\w:.+-]+|.
        """",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture);

    private static readonly Regex Escape = new(@"\\(x[0-9A-Fa-f]{2}|.)");

    /// <summary>The offsets in <see cref="Text"/> at which a line break was removed.</summary>
    private readonly List<int> _joined = [];

    public TomlText(string source)
    {
        var text = new StringBuilder(source.Length);
        var open = new Stack<char>();
        var (last, lastAt, beforeLast) = ('\0', 0, '\0');
        for (var token = Token.Match(source); token.Success; token = token.NextMatch())
        {
            if (token.Groups["gap"].Success)
            {
                var next = token.Index + token.Length < source.Length ? source[token.Index + token.Length] : '\0';
                var isBetweenEntries = open.Count > 0 && open.Peek() == '{' && (last is '{' or ',' || next is ',' or '}');
                AppendGap(text, token.Value, isBetweenEntries);
                continue;
            }

            var first = source[token.Index];
            if (first is '{' or '[')
            {
                open.Push(first);
            }
            else if (first is '}' or ']' && open.Count > 0)
            {
                open.Pop();
            }

            if (first == '}' && last == ',' && beforeLast is not ('{' or ','))
            {
                text[lastAt] = ' ';
            }

            (beforeLast, last, lastAt) = (last, first, text.Length);
            text.Append(Rewritten(token));
        }

        Text = text.ToString();
    }

    public string Text { get; }

    /// <summary>The line in the source of a place in <see cref="Text"/>.</summary>
    public int Line(SourceSpan span)
    {
        var found = _joined.BinarySearch(span.Start.Offset);
        return span.Start.Line + 1 + (found < 0 ? ~found : found);
    }

    /// <summary>Replaces the escapes \e and \xHH, and turns a time without seconds into a string.</summary>
    private static string Rewritten(Match token) =>
        token.Groups["basic"].Success ? Escape.Replace(token.Value, static escape => escape.Value switch
        {
            @"\e" => @"\u001B",
            { Length: 4 } hex => @"\u00" + hex.Substring(2),
            var other => other,
        })
        : token.Groups["minutes"].Success && (token.Groups["date"] is not { Success: true } date || IsDate(date.Value)) ? $"'{token.Value}'"
        : token.Value;

    private static bool IsDate(string text) => DateTime.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <summary>Appends white space and comments. In TOML 1.0, an inline table must stay in one line.</summary>
    private void AppendGap(StringBuilder text, string gap, bool isBetweenEntries)
    {
        if (!isBetweenEntries)
        {
            text.Append(gap);
            return;
        }

        for (var at = gap.IndexOf('\n'); at >= 0; at = gap.IndexOf('\n', at + 1))
        {
            _joined.Add(text.Length);
            text.Append(' ');
        }
    }
}
