// PowerShell's parser must see only constants. It loads modules for the keywords using and configuration, and
// a long chain of operators overflows its stack, which ends the process.

using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.Formats;

internal static class Psd1Tokens
{
    private const int DepthMax = 64;

    /// <summary>PowerShell also takes typographic quotes for quotes.</summary>
    private const string Single = @"'\u2018-\u201B";

    private const string Double = @"""\u201C-\u201E";

    /// <summary>A character of a string in double quotes that does not begin a subexpression.</summary>
    private const string Unexpanded = @"(?>`[\s\S]|(?!\$\()[^`])";

    private static readonly Regex Token = new(
        $$"""
        \G( (?<gap> [^\S\n]+ | `\n | \#[^\r\n]* | <\#[\s\S]*?\#> )
          | (?<end> [,;=\n] | \[ordered\] )
          | (?<open> @\{ | @?\( )
          | (?<close> [)}] )
          | (?<value> @[{{Single}}] [^\S\n]* (?=\n) [\s\S]*? \n[{{Single}}]@
            | @[{{Double}}] [^\S\n]* (?=\n) {{Unexpanded}}*? \n[{{Double}}]@
            | ([{{Single}}] [^{{Single}}]* [{{Single}}])+
            | ([{{Double}}] ((?![{{Double}}]){{Unexpanded}})* [{{Double}}])+
            | \$(true|false|null)\b
            | [-+]? \.? [0-9] \w* (\.\w*)? ((?<=e)[-+][0-9]+)?
            | \w+ (?=[^\S\n]*=) ) )
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase
            | RegexOptions.CultureInvariant);

    public static void Check(string text)
    {
        var (depth, followsValue) = (0, false);
        for (var at = 0; at < text.Length;)
        {
            var token = Token.Match(text, at);
            bool Is(string kind) => token.Groups[kind].Success;

            // The sign of a number after a value is an operator.
            if (!token.Success || (followsValue && (Is("value") || Is("open"))))
            {
                throw NotConstant(LineAt(text, at));
            }

            depth += Is("open") ? 1 : 0;
            depth -= Is("close") ? 1 : 0;
            if (depth > DepthMax)
            {
                throw PlainFormat.Damaged(LineAt(text, at), $"nested deeper than {DepthMax} levels");
            }

            followsValue = Is("gap") ? followsValue : Is("value") || Is("close");
            at += token.Length;
        }
    }

    public static InvalidDataException NotConstant(int line) => PlainFormat.Damaged(
        line,
        "expected text in quotes, a number, $true, $false, $null, an array or a hashtable; commands, "
        + "operators and other variables are not evaluated");

    private static int LineAt(string text, int at) => text.Take(at).Count(static c => c == '\n') + 1;
}
