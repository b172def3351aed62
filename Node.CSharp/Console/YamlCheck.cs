using Kv.Node.Options;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Node.Console;

/// <summary>Checks and formats the YAML that a user types in the console.</summary>
internal static class YamlCheck
{
    /// <summary>The parser's time per token grows with the depth.</summary>
    private const int DepthMax = 100;

    /// <summary>Returns the first error in any document of a text; null if there is none.</summary>
    public static YamlProblem? FindProblem(string text) => Read(text, []);

    /// <summary>Indents every level of a valid text by two spaces.</summary>
    /// <returns>The text itself if this would change its meaning.</returns>
    public static string Format(string text)
    {
        var formatted = YamlIndentation.Normalize(text);
        List<string> before = [];
        List<string> after = [];
        return Read(text, before) is null && Read(formatted, after) is null && before.SequenceEqual(after) ? formatted : text;
    }

    /// <summary>Reads a text, and adds a description of everything that it means, but not of its layout.</summary>
    private static YamlProblem? Read(string text, List<string> meaning)
    {
        var parser = YamlTokens.ParserOf(text);
        var open = new Stack<Collection>();
        try
        {
            while (parser.MoveNext())
            {
                var current = parser.Current!;
                meaning.Add(current switch
                {
                    Scalar scalar => $"{scalar.Style} {scalar.Anchor} {scalar.Tag} {scalar.Value}",
                    AnchorAlias alias => $"*{alias.Value}",
                    NodeEvent node => $"{node.GetType().Name} {node.Anchor} {node.Tag}",
                    _ => current.GetType().Name,
                });
                if (current is NodeEvent or AnchorAlias && open.TryPeek(out var parent) && !parent.TryAdd(current))
                {
                    return new YamlProblem(current.Start.Line, $"duplicate key '{((Scalar)current).Value}'");
                }

                if (current is MappingStart or SequenceStart)
                {
                    open.Push(new Collection(current));
                }
                else if (current is MappingEnd or SequenceEnd)
                {
                    open.Pop();
                }

                if (open.Count > DepthMax)
                {
                    return new YamlProblem(current.Start.Line, $"nested deeper than {DepthMax} levels");
                }
            }

            return null;
        }
        catch (YamlException e)
        {
            return YamlProblem.Explain(text, e);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // The library throws these exceptions without a cause, mostly if a line inside brackets is not
            // indented.
            return open.Select(collection => collection.Unclosed).FirstOrDefault(found => found is not null)
                ?? new YamlProblem(
                    parser.Current?.End.Line ?? 1,
                    "the text is invalid from this line on; check its brackets, quotes and indentation");
        }
    }

    /// <summary>A map or list whose end has not been read.</summary>
    private sealed class Collection(ParsingEvent start)
    {
        private readonly HashSet<string> _keys = [];
        private bool _isValue;

        /// <summary>The error if the text breaks off here; null unless a bracket has opened the
        /// collection.</summary>
        public YamlProblem? Unclosed => start switch
        {
            SequenceStart { Style: SequenceStyle.Flow } => NotClosed('['),
            MappingStart { Style: MappingStyle.Flow } => NotClosed('{'),
            _ => null,
        };

        /// <summary>Returns false if a map already has this key.</summary>
        public bool TryAdd(ParsingEvent node)
        {
            var isKey = start is MappingStart && !_isValue;
            _isValue = !_isValue;
            return !isKey || node is not Scalar key || _keys.Add(key.Value);
        }

        private YamlProblem NotClosed(char bracket) =>
            new(start.Start.Line, $"the '{bracket}' is not closed, or a line inside it is not indented");
    }
}
