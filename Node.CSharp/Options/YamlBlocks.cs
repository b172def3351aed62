using System.Collections.Generic;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Kv.Node.Options;

/// <summary>Mends the indented blank lines at the start of a block of text (after | or &gt;). Editors leave such spaces, and YAML
/// allows them, but YamlDotNet rejects them.</summary>
internal sealed class YamlBlocks
{
    private const int Outside = int.MaxValue;

    private static readonly Regex Header = new(@"(^|[ \t])[|>][-+]?(?<indent>[1-9])?[-+]?([ \t]+#|[ \t]*[\r\n])");
    private static readonly Regex Parent = new(@"^ *((?<dash>[-?:])\s+)*(?<key>[^#\s].*:\s)?");

    /// <summary>The offsets of the tabs that <see cref="Mend"/> added.</summary>
    private readonly Queue<long> _tabs = [];

    /// <summary>Empties the blank lines. If the header states the indentation, spaces beyond it are text: such a line gets a
    /// tab at its end instead, which <see cref="Restore"/> removes.</summary>
    /// <param name="lines">The text, split after each CR and LF.</param>
    public IEnumerable<string> Mend(IEnumerable<string> lines)
    {
        long offset = 0;
        foreach (var (line, needsTab) in Emptied(lines))
        {
            if (needsTab)
            {
                _tabs.Enqueue(offset + line.Length - 1);
            }

            var mended = needsTab ? line.Insert(line.Length - 1, "\t") : line;
            offset += mended.Length;
            yield return mended;
        }
    }

    public Scalar Restore(Scalar scalar)
    {
        while (_tabs.Count > 0 && _tabs.Peek() < scalar.End.Index)
        {
            if (_tabs.Dequeue() > scalar.Start.Index && scalar.Style is ScalarStyle.Literal or ScalarStyle.Folded && scalar.Value.IndexOf('\t') is >= 0 and var tab)
            {
                return new Scalar(scalar.Value.Remove(tab, 1), scalar.Style, scalar.Start, scalar.End);
            }
        }

        return scalar;
    }

    private static IEnumerable<(string Line, bool NeedsTab)> Emptied(IEnumerable<string> lines)
    {
        var (parentIndent, textIndent, isBeforeText) = (0, Outside, false);
        List<string> blanks = [];
        foreach (var line in lines)
        {
            var rest = line.TrimStart(' ');
            var indent = line.Length - rest.Length;
            var isBlank = rest is "" or "\r" or "\n";
            if (isBeforeText && isBlank && indent <= textIndent)
            {
                blanks.Add(line);
                continue;
            }

            if (isBeforeText && textIndent == Outside && indent > parentIndent)
            {
                textIndent = indent;
            }

            // A blank line that is indented further than the text is an error, so leave it to the parser.
            foreach (var blank in blanks)
            {
                yield return (blank.Length - 1 > textIndent ? blank : blank.TrimStart(' '), false);
            }

            yield return (line, isBeforeText && isBlank && rest.Length > 0);
            blanks.Clear();
            isBeforeText = false;
            if (!isBlank && indent < textIndent)
            {
                textIndent = Outside;
                if (rest[0] != '#')
                {
                    var header = Header.Match(line);
                    parentIndent = ParentIndent(line, header) ?? parentIndent;
                    isBeforeText = header.Success;
                    textIndent = header.Groups["indent"] is { Success: true } stated ? parentIndent + stated.Value[0] - '0' : Outside;
                }
            }
        }

        foreach (var blank in blanks)
        {
            yield return (blank.TrimStart(' '), false);
        }
    }

    /// <summary>The column of the line's last key or dash, which the next block belongs to.</summary>
    private static int? ParentIndent(string line, Match header)
    {
        var parent = Parent.Match(line, 0, header.Success ? header.Index + 1 : line.Length).Groups;
        return parent["key"].Success ? parent["key"].Index : parent["dash"].Success ? parent["dash"].Index : null;
    }
}
