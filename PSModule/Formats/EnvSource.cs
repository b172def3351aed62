// Files with NAME=value lines, as shells, Docker Compose and python-dotenv read them.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Local;

namespace Kv.Formats;

internal static class EnvSource
{
    /// <summary>An empty line, a comment or a variable. A value in quotes may span several lines.</summary>
    private static readonly Regex Statement = new(
        """
        \G(?>[^\S\n]*)
        ( ([\#;].*)?
        | (export(?>[^\S\n]+))? (?<name>(?>[^\s=]+)) (?>[^\S\n]*) = (?<gap>(?>[ \t]*))
          ( ('(?<single>(\\'|[^'])*)' | "(?<double>(?>\\[\s\S]|[^"\\]+)*)" | `(?<backtick>[^`]*)`)
            (?>[^\S\n]*) (\#.*)?
          | (?!['"`]) (?<plain>.*)
          | (?<broken>.*) )
        )\n
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture);

    private static readonly Regex Comment = new(@"\s#.*");
    private static readonly Regex Escape = new(@"\\[nrt""\\$`]");

    /// <summary>A single backslash after a drive, a server, a variable or the dots of a relative path.</summary>
    private static readonly Regex WindowsPath = new(
        @"((^|[\s;=,'])([A-Za-z]:|\.\.?|~|\\\\[\w.-]+)|%\w+%)\\[^\\""]");

    public static void Read(string text, EntrySink add, Action<string> warn)
    {
        text += "\n";
        Dictionary<string, string> keys = [];
        var line = 1;
        for (var at = 0; at < text.Length;)
        {
            var statement = Statement.Match(text, at);
            if (!statement.Success)
            {
                throw PlainFormat.Damaged(line, "expected NAME=value");
            }

            if (statement.Groups["name"] is { Success: true } name)
            {
                var value = Value(statement.Groups, line, warn);
                var key = keys.TryGetValue(name.Value, out var noted) ? noted : name.Value;
                add([key], EntryKind.Value, PlainFormat.Bytes(value), line);
            }
            else if (EnvKeyNote.Parse(statement.Value) is { } note)
            {
                keys[note.Name] = note.Key;
            }

            at += statement.Length;
            line += statement.Value.Count(static c => c == '\n');
        }
    }

    /// <summary>The messages omit the value, which may be a secret.</summary>
    private static string Value(GroupCollection parts, int line, Action<string> warn)
    {
        if (parts["broken"].Success)
        {
            throw PlainFormat.Damaged(line, "a closing quote is missing, or text follows it");
        }

        if (parts["double"] is { Success: true, Value: var quoted })
        {
            CheckVariables(Escape.Replace(quoted, " "), line, warn);
            if (WindowsPath.IsMatch(quoted) && Escape.IsMatch(quoted))
            {
                warn($@"line {line}: \n, \r, \t and \\ in a double-quoted Windows path are escapes; "
                    + "use single quotes");
            }

            return Escape.Replace(quoted, static escape => Unescaped(escape.Value[1]));
        }

        if (parts["plain"] is not { Success: true, Value: var plain })
        {
            var single = parts["single"];
            return single.Success ? single.Value.Replace(@"\'", "'") : parts["backtick"].Value;
        }

        // A shell sees a comment here, but Docker Compose and python-dotenv see a value.
        if (parts["gap"].Length > 0 && plain.StartsWith("#", StringComparison.Ordinal))
        {
            throw PlainFormat.Damaged(
                line, "the # could begin a value or a comment; put the value in quotes, even if it is empty");
        }

        plain = Comment.Replace(plain, string.Empty).TrimEnd();
        CheckVariables(plain, line, warn);
        return plain;
    }

    private static string Unescaped(char escaped) => escaped switch
    {
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        _ => escaped.ToString(),
    };

    /// <summary>All usual readers expand ${NAME}, but python-dotenv keeps $NAME as it is.</summary>
    private static void CheckVariables(string value, int line, Action<string> warn)
    {
        if (value.Contains("${"))
        {
            throw PlainFormat.Damaged(
                line, "variables are not expanded; write the value, or put ${...} in single quotes");
        }

        if (Regex.IsMatch(value, @"\$[(A-Za-z_]"))
        {
            warn($"line {line}: $ is used literally; variables are not expanded; use single quotes");
        }
    }
}
