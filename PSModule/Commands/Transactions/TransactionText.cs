// Parses the input format of etcdctl txn: the comparisons, an empty line, the operations to run if they are true, an empty line,
// and the operations to run otherwise. For example: mod("a") > "0", then: put a 1, get a, del b.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Text.RegularExpressions;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

internal static class TransactionText
{
    private static readonly Regex Condition = new(
        """^\s*(?<target>\w+)\s*\(\s*(?<key>"(?:[^"\\]|\\.)*"|[^")\s]+)\s*\)\s*(?<op>!=|=|<|>)\s*(?<operand>"(?:[^"\\]|\\.)*"|\S+)\s*$""",
        RegexOptions.CultureInvariant);

    private static readonly Regex Word = new(
        """\G\s*(?:(?<word>"(?:[^"\\]|\\.)*")|'(?<raw>[^']*)'|(?<word>[^\s"']+))(?=\s|$)""", RegexOptions.CultureInvariant);

    /// <exception cref="KvRequestException">A line is invalid; the message contains it.</exception>
    public static (KvCompare[] If, KvOperation[] Then, KvOperation[] Else) Parse(string text)
    {
        var parts = new List<string>[] { [], [], [] };
        var part = 0;
        foreach (var line in text.Replace("\r", string.Empty).TrimEnd().Split('\n'))
        {
            if (line.Trim().Length > 0)
            {
                parts[part].Add(line);
            }
            else if (++part == parts.Length)
            {
                throw Refused(line, "there are more than two empty lines");
            }
        }

        return ([.. parts[0].Select(ToCompare)], [.. parts[1].Select(ToOperation)], [.. parts[2].Select(ToOperation)]);
    }

    private static KvCompare ToCompare(string line)
    {
        var match = Condition.Match(line);
        if (!match.Success)
        {
            throw Refused(line, "a comparison has the form mod(\"key\") > \"0\"");
        }

        var target = match.Groups["target"].Value switch
        {
            "val" or "value" => "Value",
            "ver" or "version" => "Version",
            "c" or "create" => "Create",
            "m" or "mod" => "Mod",
            "lease" => "Lease",
            _ => throw Refused(line, "only value, version, create, mod and lease can be compared"),
        };
        var compareOperator = match.Groups["op"].Value switch
        {
            "=" => KvCompareOperator.Equal,
            "!=" => KvCompareOperator.NotEqual,
            ">" => KvCompareOperator.Greater,
            _ => KvCompareOperator.Less,
        };
        var keys = KeyRange.Single(Unquote(match.Groups["key"].Value));
        var operand = Unquote(match.Groups["operand"].Value);
        return new KvCompare(keys, target, compareOperator, target == "Value" ? (object)KvText.Encode(operand) : Number(line, target, operand));
    }

    private static long Number(string line, string target, string text) =>
        long.TryParse(
            text, target == "Lease" ? NumberStyles.AllowHexSpecifier : NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Refused(line, $"'{text}' is not a number");

    private static KvOperation ToOperation(string line)
    {
        var words = Words(line);
        var isPrefix = words.Remove("--prefix");
        var verb = words.FirstOrDefault();
        if (words.Exists(static w => w.StartsWith("--", StringComparison.Ordinal)))
        {
            throw Refused(line, "the only flag is --prefix");
        }

        return (verb, words.Count, isPrefix) switch
        {
            ("put", 3, false) => new KvOperation(
                KvOperationType.Put,
                KeyRange.Single(words[1]),
                KeyWrite.Of(KvText.Encode(words[1]), words[2], isSecret: false, asJson: false, depth: 0)),
            ("get" or "del", 2, true) =>
                new KvOperation(TypeOf(verb), KeyRange.UserPrefix(words[1])),
            ("get" or "del", 2, false) => new KvOperation(TypeOf(verb), KeyRange.Single(words[1])),
            ("get" or "del", 3, false) when words.Contains(string.Empty) =>
                throw Refused(line, "a bound of the range is empty"),
            ("get" or "del", 3, false) =>
                new KvOperation(TypeOf(verb), KeyRange.Interval(words[1], words[2])),
            _ => throw Refused(line, "an operation has the form put KEY VALUE, get KEY [END] or del KEY [END]; get and del accept --prefix"),
        };
    }

    private static KvOperationType TypeOf(string verb) => verb == "get" ? KvOperationType.Get : KvOperationType.Remove;

    private static List<string> Words(string line)
    {
        var words = Word.Matches(line).Cast<Match>().ToList();
        if (words.Sum(static word => word.Length) < line.TrimEnd().Length)
        {
            throw Refused(line, "a closing quote is missing");
        }

        return words.ConvertAll(static word =>
            word.Groups["raw"].Success ? word.Groups["raw"].Value : Unquote(word.Groups["word"].Value));
    }

    private static string Unquote(string text)
    {
        if (text.Length < 2 || text[0] != '"')
        {
            return text;
        }

        var plain = new StringBuilder(text.Length);
        for (var i = 1; i < text.Length - 1; i++)
        {
            plain.Append(text[i] != '\\' ? text[i] : text[++i] switch { 'n' => '\n', 't' => '\t', 'r' => '\r', var other => other });
        }

        return plain.ToString();
    }

    private static KvRequestException Refused(string line, string why) =>
        new(ErrorCategory.ParserError, $"Invalid line '{line.Trim()}': {why}.");
}
