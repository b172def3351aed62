// Files with NAME=value lines, as used by shells and containers. Variables are not expanded.

using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.Formats;

internal sealed class EnvSource(TextReader text, Action<string> warn)
{
    private static readonly Regex Export = new(@"^export\s+", RegexOptions.CultureInvariant);
    private static readonly Regex Variable = new(@"\$(\{|\(|[A-Za-z_])", RegexOptions.CultureInvariant);

    private static readonly Regex Comment = new(@"(^|\s+)#.*\z", RegexOptions.CultureInvariant);

    /// <summary>A single backslash after a drive, a server, a variable or the dots of a relative path.</summary>
    private static readonly Regex WindowsPath = new(
        @"([""\s;=,']([A-Za-z]:|\.\.?|~|\\\\[\w.-]+)|%\w+%)\\[^\\""]", RegexOptions.CultureInvariant);

    private int _line;

    public IEnumerable<(string Key, byte[]? Value, int Line)> Read()
    {
        while (NextLine() is { } line)
        {
            line = line.TrimStart();
            if (line.Length == 0 || line[0] == '#')
            {
                continue;
            }

            var start = _line;
            line = Export.Replace(line, string.Empty);
            var equals = line.IndexOf('=');
            var name = equals > 0 ? line.Substring(0, equals).Trim() : string.Empty;
            if (!EnvSink.Name.IsMatch(name))
            {
                throw PlainFormat.Damaged(start, "expected NAME=value");
            }

            var value = Value(line.Substring(equals + 1).TrimStart(' ', '\t'));
            yield return (name, PlainFormat.Bytes(value), start);
        }
    }

    private string? NextLine()
    {
        _line++;
        return text.ReadLine();
    }

    private string Value(string rest)
    {
        if (rest.Length > 0 && rest[0] is '\'' or '"' or '`')
        {
            return Quoted(rest);
        }

        return Unexpanded(Comment.Replace(rest, string.Empty, 1).TrimEnd());
    }

    /// <summary>Reads a value up to its closing quote, which may be on a later line.</summary>
    private string Quoted(string rest)
    {
        var start = _line;
        var quote = rest[0];
        var value = new StringBuilder();
        var hasVariable = false;
        var isUnreportedPath = WindowsPath.IsMatch(rest);
        for (var i = 1; ; i++)
        {
            if (i >= rest.Length)
            {
                rest = NextLine() ?? throw PlainFormat.Damaged(start, "a closing quote is missing");
                value.Append('\n');
                i = -1;
            }
            else if (rest[i] == quote)
            {
                var after = rest.Substring(i + 1).Trim();
                if (after.Length > 0 && after[0] != '#')
                {
                    throw PlainFormat.Damaged(_line, "unexpected text after the closing quote");
                }

                return hasVariable ? Unexpanded(value.ToString()) : value.ToString();
            }
            else if (quote == '"' && rest[i] == '\\' && i + 1 < rest.Length)
            {
                if (isUnreportedPath && rest[i + 1] is 'n' or 'r' or 't' or '\\')
                {
                    isUnreportedPath = false;
                    warn(FormattableString.Invariant($@"line {_line}: \n, \r, \t and \\ in a double-quoted Windows path are escapes; use single quotes"));
                }

                value.Append(Unescaped(rest[++i]));
            }
            else
            {
                hasVariable |= quote == '"' && rest[i] == '$';
                value.Append(rest[i]);
            }
        }
    }

    private static string Unescaped(char escaped) => escaped switch
    {
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        '"' or '\\' or '$' or '`' => escaped.ToString(),
        _ => "\\" + escaped,
    };

    private string Unexpanded(string value)
    {
        if (Variable.IsMatch(value))
        {
            // The warning omits the value, which may be a secret.
            warn(FormattableString.Invariant($"line {_line}: $ is used literally; variables are not expanded"));
        }

        return value;
    }
}
