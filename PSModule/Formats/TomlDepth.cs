// Tomlyn has no limit for nesting: brackets overflow its stack, and the parts of a dotted name take quadratic
// memory.

using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.Formats;

internal static class TomlDepth
{
    private const int DepthMax = 64;

    /// <summary>Finds punctuation, and skips the content of strings and comments.</summary>
    private static readonly Regex Token = new(
        """""
        """(?>[^"\\]+|\\[\s\S]|""?(?!"))*"{0,5} | "(?>[^"\\\n]+|\\.)*"?
        | '''(?>[^']+|''?(?!'))*'{0,5} | '[^'\n]*'? | \#.* | [\[\]{}.,=\n]
        """"",
        RegexOptions.IgnorePatternWhitespace);

    public static void Check(string text)
    {
        var closers = new Stack<char>();
        var dots = 0;
        for (var token = Token.Match(text); token.Success; token = token.NextMatch())
        {
            switch (text[token.Index])
            {
                case '[':
                    closers.Push(']');
                    break;
                case '{':
                    closers.Push('}');
                    break;
                case '.':
                    dots++;
                    break;
                case ',' or '=' or '\n':
                    dots = 0;
                    break;
                case var closer when closers.Count > 0 && closers.Peek() == closer:
                    closers.Pop();
                    break;
            }

            if (closers.Count > DepthMax || dots > DepthMax)
            {
                var line = text.Take(token.Index).Count(static c => c == '\n') + 1;
                throw PlainFormat.Damaged(line, $"nested deeper than {DepthMax} levels");
            }
        }
    }
}
