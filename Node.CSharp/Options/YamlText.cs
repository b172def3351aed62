using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Node.Options;

internal abstract record YamlValue(long Line)
{
    /// <summary>Whether the value has an anchor (&amp;name) that aliases can refer to.</summary>
    public bool IsAnchor { get; init; }
}

/// <summary>A string, number or boolean as written.</summary>
/// <param name="IsPlain">Whether the value is written without quotes.</param>
internal sealed record YamlScalar(long Line, string Text, bool IsPlain) : YamlValue(Line)
{
    public bool IsNull => IsPlain && Text is "" or "~" or "null" or "Null" or "NULL";
}

internal sealed record YamlList(long Line, IReadOnlyList<YamlValue> Items) : YamlValue(Line);

/// <summary>Keys and values in their original order. Keys may occur more than once.</summary>
internal sealed record YamlMap(long Line, IReadOnlyList<(YamlScalar Key, YamlValue Value)> Entries) : YamlValue(Line)
{
    /// <summary>Returns the last value of a key; null if there is none.</summary>
    public YamlValue? Find(string key) => Entries.LastOrDefault(entry => entry.Key.Text == key).Value;
}

/// <summary>Parses the first document of a YAML text, to the extent needed for configuration files.</summary>
/// <remarks>YamlDotNet parses the syntax, but its object model is not used: it rejects duplicate keys, which etcd
/// accepts, and its recursion is unlimited, so deep nesting or a self-referencing key would crash the process.</remarks>
internal sealed class YamlText
{
    /// <summary>Maximum nesting depth. Settings need at most four levels.</summary>
    private const int DepthMax = 32;

    private const string MergeKey = "<<";

    private readonly Dictionary<AnchorName, YamlValue> _anchors = [];
    private readonly IParser _parser;
    private readonly string _fileName;

    private YamlText(string text, string fileName) =>
        (_parser, _fileName) = (YamlTokens.ParserOf(text), fileName);

    /// <summary>Parses a text that contains a map; returns null if it is empty.</summary>
    /// <param name="isWhole">Whether further documents are an error. etcd ignores them.</param>
    /// <exception cref="OptionsException">The text is not YAML or not a map.</exception>
    public static YamlMap? Parse(string text, string fileName, bool isWhole = false)
    {
        YamlValue? root;
        try
        {
            var yaml = new YamlText(text, fileName);
            yaml._parser.Consume<StreamStart>();
            root = yaml.ReadDocument();
            while (isWhole && yaml.ReadDocument() is { } next)
            {
                if (next is not YamlScalar { IsNull: true })
                {
                    throw new OptionsException($"{fileName}({next.Line}): only one YAML document is allowed; remove the ---");
                }
            }
        }
        catch (YamlException problem)
        {
            var (line, why) = YamlProblem.Explain(text, problem);
            throw new OptionsException($"{fileName}({line}): not YAML: {why}");
        }
        catch (Exception problem) when (problem is InvalidOperationException or ArgumentException)
        {
            // The library throws these exceptions for some truncated texts, with messages that name no cause.
            throw new OptionsException(
                $"{fileName}: not YAML: a bracket or quote is not closed, or a line inside brackets is not "
                + "indented");
        }

        return root switch
        {
            null or YamlScalar { IsNull: true } => null,
            YamlMap map => map,
            _ => throw new OptionsException($"{fileName}({root.Line}): expected keys and values"),
        };
    }

    private YamlValue? ReadDocument()
    {
        if (!_parser.TryConsume<DocumentStart>(out _))
        {
            return null;
        }

        var root = ReadValue(0);
        _parser.Consume<DocumentEnd>();
        return root;
    }

    private YamlValue ReadValue(int depth)
    {
        var start = _parser.Current!;
        if (depth > DepthMax)
        {
            throw new OptionsException($"{_fileName}({start.Start.Line}): nested deeper than {DepthMax} levels");
        }

        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.GetValueOrDefault(alias.Value) is { } known
                ? known with { IsAnchor = false }
                : throw new OptionsException($"{_fileName}({alias.Start.Line}): undefined anchor &{alias.Value}");
        }

        YamlValue value = start switch
        {
            MappingStart => ReadMap(depth),
            SequenceStart => ReadList(depth),
            _ => ReadScalar(),
        };
        if (start is NodeEvent { Anchor.IsEmpty: false } node)
        {
            value = value with { IsAnchor = true };
            _anchors[node.Anchor] = value;
        }

        return value;
    }

    private YamlScalar ReadScalar()
    {
        var scalar = _parser.Consume<Scalar>();
        return new YamlScalar(scalar.Start.Line, scalar.Value, scalar.Style == ScalarStyle.Plain);
    }

    private YamlList ReadList(int depth)
    {
        var line = _parser.Consume<SequenceStart>().Start.Line;
        var items = new List<YamlValue>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadValue(depth + 1));
        }

        return new YamlList(line, items);
    }

    private YamlMap ReadMap(int depth)
    {
        var line = _parser.Consume<MappingStart>().Start.Line;
        var entries = new List<(YamlScalar Key, YamlValue Value)>();
        var merged = new List<YamlValue>();
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            if (!_parser.Accept<Scalar>(out var start))
            {
                throw new OptionsException($"{_fileName}({_parser.Current!.Start.Line}): a key must be a string");
            }

            var key = ReadScalar();
            var value = ReadValue(depth + 1);
            var items = value is YamlList list ? list.Items : [value];
            // An alias that lacks its asterisk must not vanish silently.
            if (key is { IsPlain: true, Text: MergeKey } && items.All(item => item is YamlMap))
            {
                merged.AddRange(items);
            }
            else
            {
                entries.Add((key, value));
            }
        }

        // Merged entries apply only to keys that the map does not contain. Each key is added once, so that maps that
        // merge each other repeatedly cannot grow without limit.
        var own = entries.Select(entry => entry.Key.Text).ToHashSet(StringComparer.Ordinal);
        entries.AddRange(merged.OfType<YamlMap>().SelectMany(map => map.Entries).Where(entry => own.Add(entry.Key.Text)).ToArray());
        return new YamlMap(line, entries);
    }
}
