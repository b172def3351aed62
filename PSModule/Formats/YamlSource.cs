// Reads YAML event by event, so that only anchored nodes are kept in memory. Plain scalars keep their exact text: YAML reads 01,
// yes and 1.10 as numbers and a boolean, but as values of keys they are text.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Kv.Node.Options;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Formats;

/// <param name="text">The file.</param>
/// <param name="open">Opens the file again, to find the line of an error.</param>
/// <param name="separator">Joins the names of nested maps to a key.</param>
/// <param name="warn">Called for everything that is skipped.</param>
/// <param name="isTaken">Returns true if a key or folder already has this name.</param>
internal sealed class YamlSource(TextReader text, Func<TextReader> open, string separator, Action<string> warn, Func<string, bool> isTaken)
{
    /// <summary>Limits the expansion of aliases: nested aliases can turn a few lines into gigabytes.</summary>
    private const int AliasedMax = 1_000_000;

    private const string YamlTags = "tag:yaml.org,2002:";

    private static readonly char[] Blanks = [' ', '\t'];

    private readonly Dictionary<string, List<ParsingEvent>> _anchors = [];

    /// <summary>The open lists and maps.</summary>
    private readonly Stack<ParsingEvent> _open = [];

    public IEnumerable<(string Key, byte[]? Value, int Line)> Read()
    {
        using var events = Events().GetEnumerator();
        while (events.MoveNext())
        {
            switch (events.Current)
            {
                case StreamStart or StreamEnd or DocumentStart or DocumentEnd:
                    break;
                case Scalar { Value.Length: 0, Style: ScalarStyle.Plain }:
                    break;
                case Scalar:
                    throw Damaged(events.Current, "the document contains a single value without a key");
                default:
                    foreach (var row in Node(events, null))
                    {
                        yield return row;
                    }

                    break;
            }
        }
    }

    private IEnumerable<ParsingEvent> Events()
    {
        var blocks = new YamlBlocks();
        var parser = new Parser(new YamlTokens(new LineReader(text, lines => blocks.Mend(lines.Select(Mended))), blocks));
        while (Next(parser))
        {
            if (parser.Current is MappingStart or SequenceStart)
            {
                _open.Push(parser.Current);
            }
            else if (parser.Current is MappingEnd or SequenceEnd)
            {
                _open.Pop();
            }

            yield return parser.Current!;
        }
    }

    private bool Next(Parser parser)
    {
        var last = parser.Current?.End.Line ?? 1;
        try
        {
            return parser.MoveNext();
        }
        catch (YamlException exception)
        {
            throw exception.Message.Contains(" tab ") && TabAfter(last) is { } line ? PlainFormat.Damaged(line, "the line is indented with a tab, but YAML only allows spaces")
                : Unclosed(last) ?? PlainFormat.Damaged(exception.End.Line, exception.Message.TrimEnd('.'));
        }
        catch (InvalidOperationException exception)
        {
            // The parser throws this exception if a line inside brackets is not indented.
            throw Unclosed(last) ?? PlainFormat.Damaged(last, exception.Message.TrimEnd('.'));
        }
    }

    /// <summary>The error for a line inside brackets; null if no bracket is open.</summary>
    private DamagedException? Unclosed(long line)
    {
        var bracket = _open.Count == 0 ? null : _open.Peek() switch
        {
            SequenceStart { Style: SequenceStyle.Flow } => "[",
            MappingStart { Style: MappingStyle.Flow } => "{",
            _ => null,
        };
        return bracket is null ? null : PlainFormat.Damaged(
            line, FormattableString.Invariant($"the '{bracket}' in line {_open.Peek().Start.Line} is not closed, or a comma or indentation is missing after this line"));
    }

    /// <summary>Finds the first line from here on that is indented with a tab. The parser reports the line where the map
    /// begins.</summary>
    private long? TabAfter(long line)
    {
        using var again = open();
        for (long number = 1; again.ReadLine() is { } next; number++)
        {
            var indent = next.Length - next.TrimStart(Blanks).Length;
            if (number >= line && next.IndexOf('\t', 0, indent) >= 0 && (indent < next.Length || next[0] != '\t'))
            {
                return number;
            }
        }

        return null;
    }

    /// <summary>Corrects lines that the parser misreads: a tab in an empty line, and a last line without a line break.</summary>
    private static string Mended(string line) =>
        line[line.Length - 1] is not ('\r' or '\n') ? line + '\n'
        : line[0] == '\t' && line.TrimStart(Blanks) is { Length: 1 } end ? end
        : line;

    /// <summary>Reads the keys of the node at the current event.</summary>
    private IEnumerable<(string Key, byte[]? Value, int Line)> Node(IEnumerator<ParsingEvent> events, string? key)
    {
        var start = events.Current;
        if (start is AnchorAlias || start is NodeEvent { Anchor.IsEmpty: false })
        {
            // The copy has its aliases resolved and its anchors removed.
            IEnumerable<ParsingEvent> copy = Copy(events);
            var copied = copy.GetEnumerator();
            copied.MoveNext();
            return Node(copied, key);
        }

        if (start is not Scalar && key is not null && isTaken(key))
        {
            warn(PlainFormat.Twice(start.Start.Line, key));
        }

        return start switch
        {
            Scalar scalar => [(key!, Value(scalar), Line(scalar))],
            MappingStart => Map(events, key, isMerged: false),
            _ => List(events, key),
        };
    }

    private IEnumerable<(string Key, byte[]? Value, int Line)> List(IEnumerator<ParsingEvent> events, string? key)
    {
        var start = Untagged((NodeEvent)events.Current);
        var count = 0;
        for (; Next(events) is not SequenceEnd; count++)
        {
            foreach (var row in Node(events, PlainFormat.Join(key, FormattableString.Invariant($"{count}"), separator)))
            {
                yield return row;
            }
        }

        if (count == 0 && key is not null)
        {
            yield return (key, null, Line(start));
        }
    }

    /// <param name="events">The events, positioned at the start of the map.</param>
    /// <param name="key">The key of the map.</param>
    /// <param name="isMerged">Whether "&lt;&lt;" merges the map into another, which keeps its own values for the same
    /// names.</param>
    private IEnumerable<(string Key, byte[]? Value, int Line)> Map(IEnumerator<ParsingEvent> events, string? key, bool isMerged)
    {
        var start = Untagged((NodeEvent)events.Current);
        var isEmpty = true;
        List<List<ParsingEvent>> merged = [];
        for (; Next(events) is not MappingEnd; isEmpty = false)
        {
            var name = events.Current is AnchorAlias ? Copy(events)[0] : events.Current;
            if (name is not Scalar scalar)
            {
                throw Damaged(name, "a list or map cannot be used as a name");
            }

            if (scalar is { Value.Length: 0, Style: ScalarStyle.Plain })
            {
                throw Damaged(name, "an entry without a name");
            }

            if (!scalar.Anchor.IsEmpty)
            {
                _anchors[scalar.Anchor.Value] = [scalar];
            }

            Next(events);
            if (scalar is { Value: "<<", Style: ScalarStyle.Plain })
            {
                merged.Add(Copy(events));
                continue;
            }

            var child = PlainFormat.Join(key, scalar.Value, separator);
            if (isMerged && isTaken(child))
            {
                Copy(events);
                continue;
            }

            foreach (var row in Node(events, child))
            {
                yield return row;
            }
        }

        foreach (var row in merged.SelectMany(node => Merge(node, key)))
        {
            yield return row;
        }

        if (isEmpty && key is not null)
        {
            yield return (key, null, Line(start));
        }
    }

    /// <summary>Reads the names that the target map lacks from a map, or from each map in a list.</summary>
    private IEnumerable<(string Key, byte[]? Value, int Line)> Merge(IEnumerable<ParsingEvent> node, string? key)
    {
        using var events = node.GetEnumerator();
        var isList = Next(events) is SequenceStart;
        do
        {
            if (isList && Next(events) is SequenceEnd)
            {
                break;
            }

            if (events.Current is not MappingStart)
            {
                throw Damaged(events.Current, "'<<' can only merge maps");
            }

            foreach (var row in Map(events, key, isMerged: true))
            {
                yield return row;
            }
        }
        while (isList);
    }

    /// <summary>Copies the current node with its aliases resolved, and records its anchors.</summary>
    private List<ParsingEvent> Copy(IEnumerator<ParsingEvent> events)
    {
        List<ParsingEvent> copy = [];
        Copy(events, copy);
        return copy;
    }

    private void Copy(IEnumerator<ParsingEvent> events, List<ParsingEvent> copy)
    {
        var start = events.Current;
        var from = copy.Count;
        if (start is AnchorAlias alias)
        {
            copy.AddRange(_anchors.TryGetValue(alias.Value.Value, out var node)
                ? node
                : throw Damaged(alias, $"the anchor '{alias.Value.Value}' is not defined before this line"));
            if (copy.Count > AliasedMax)
            {
                throw Damaged(alias, "nested aliases make the document too large");
            }

            return;
        }

        copy.Add(WithoutAnchor(start));
        if (start is MappingStart or SequenceStart)
        {
            while (Next(events) is not (MappingEnd or SequenceEnd))
            {
                Copy(events, copy);
            }

            copy.Add(events.Current);
        }

        if (start is NodeEvent { Anchor: { IsEmpty: false } anchor })
        {
            _anchors[anchor.Value] = copy.GetRange(from, copy.Count - from);
        }
    }

    private static ParsingEvent WithoutAnchor(ParsingEvent node) => node switch
    {
        Scalar { Anchor.IsEmpty: false } s => new Scalar(
            AnchorName.Empty, s.Tag, s.Value, s.Style, s.IsPlainImplicit, s.IsQuotedImplicit, s.Start, s.End),
        MappingStart { Anchor.IsEmpty: false } m => new MappingStart(AnchorName.Empty, m.Tag, m.IsImplicit, m.Style, m.Start, m.End),
        SequenceStart { Anchor.IsEmpty: false } s => new SequenceStart(AnchorName.Empty, s.Tag, s.IsImplicit, s.Style, s.Start, s.End),
        _ => node,
    };

    private static ParsingEvent Next(IEnumerator<ParsingEvent> events) =>
        events.MoveNext() ? events.Current : throw new InvalidDataException("unexpected end of file");

    private static byte[] Value(Scalar scalar)
    {
        if (scalar.Tag.IsEmpty || scalar.Tag.Value != YamlTags + "binary")
        {
            Untagged(scalar);
            return PlainFormat.Bytes(scalar.Value);
        }

        try
        {
            return Convert.FromBase64String(scalar.Value);
        }
        catch (FormatException)
        {
            throw Damaged(scalar, "the value is marked !!binary but is not valid base64");
        }
    }

    /// <summary>Refuses an application-specific tag. Without it, "!secret db" would be stored as
    /// "db".</summary>
    private static NodeEvent Untagged(NodeEvent node)
    {
        if (!node.Tag.IsEmpty && !node.Tag.IsNonSpecific && !node.Tag.Value.StartsWith(YamlTags, StringComparison.Ordinal))
        {
            throw Damaged(
                node,
                $"only the file's own application can resolve the tag '{node.Tag.Value}'; write the value");
        }

        return node;
    }

    private static int Line(ParsingEvent node) => (int)node.Start.Line;

    private static DamagedException Damaged(ParsingEvent node, string why) => PlainFormat.Damaged(node.Start.Line, why);
}
