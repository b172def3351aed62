using System.Collections.Generic;
using System.Text.RegularExpressions;

namespace Kv.Node.Options;

/// <summary>Empties the indented blank lines at the start of a block of text (after | or &gt;). Editors leave such spaces, and YAML
/// ignores them, but YamlDotNet rejects them. Further down in a block they can be part of the text, so they stay.</summary>
internal static class YamlBlocks
{
    private const int Outside = int.MaxValue;

    private static readonly Regex Header = new(@"(^|[ \t])[|>][-+]?(?<indent>[1-9])?[-+]?([ \t]+#|[ \t]*[\r\n])");
    private static readonly Regex Parent = new(@"^ *((?<dash>-) +)*(?<key>.*:[ \t])?");

    public static string Mend(string text) => string.Concat(Mend(Regex.Split(text, @"(?<=[\r\n])")));

    /// <param name="lines">The text, split after each CR and LF.</param>
    public static IEnumerable<string> Mend(IEnumerable<string> lines)
    {
        var (parentIndent, textIndent, isBeforeText) = (0, Outside, false);
        List<string> blanks = [];
        foreach (var line in lines)
        {
            var rest = line.TrimStart(' ');
            var indent = line.Length - rest.Length;
            var isBlank = rest is "" or "\r" or "\n";
            if (isBeforeText && isBlank)
            {
                blanks.Add(line);
                continue;
            }

            if (isBeforeText)
            {
                (textIndent, isBeforeText) = (indent > parentIndent ? indent : Outside, false);
                // A blank line that is indented further than the text is an error, so leave it to the parser.
                foreach (var blank in blanks)
                {
                    yield return blank.Length - 1 > textIndent ? blank : blank.TrimStart(' ');
                }

                blanks.Clear();
            }

            if (!isBlank && indent < textIndent)
            {
                textIndent = Outside;
                if (rest[0] != '#' && Header.Match(line) is { Success: true } header)
                {
                    parentIndent = ParentIndent(line, header);
                    // If the header states the indentation, spaces beyond it are text in the first line too.
                    (textIndent, isBeforeText) = header.Groups["indent"].Success ? (parentIndent + 1, false) : (Outside, true);
                }
            }

            yield return line;
        }

        foreach (var blank in blanks)
        {
            yield return blank.TrimStart(' ');
        }
    }

    /// <summary>The column of the block's key or dash; 0 if that is in an earlier line.</summary>
    private static int ParentIndent(string line, Match header)
    {
        var parent = Parent.Match(line, 0, header.Index + 1).Groups;
        return (parent["key"].Success ? parent["key"] : parent["dash"]).Index;
    }
}
