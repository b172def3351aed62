// kvnode and the PowerShell module both compile this folder, so it is limited to .NET Standard 2.0.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Kv.Common.Yaml;

/// <summary>Builds values from the events of YamlDotNet's parser. The library's own object model rejects
/// duplicate keys, which etcd accepts, and deep nesting makes it crash the process.</summary>
internal sealed class YamlReader
{
    public const string StandardTags = "tag:yaml.org,2002:";

    private const int DepthMax = 64;

    /// <summary>Limits the entries that are parsed or merged. An alias shares its value.</summary>
    private const int EntriesMax = 1_000_000;

    private readonly Dictionary<AnchorName, YamlValue> _anchors = [];
    private readonly Scanner _scanner;
    private readonly Parser _parser;
    private readonly bool _refusesDuplicates;
    private int _entries;

    /// <param name="text">The text of any number of documents.</param>
    /// <param name="refusesDuplicates">Whether a repeated key in a map is an error.</param>
    public YamlReader(string text, bool refusesDuplicates = false)
    {
        _scanner = new Scanner(new StringReader(text));
        _parser = new Parser(_scanner);
        _refusesDuplicates = refusesDuplicates;
    }

    /// <summary>Reads the next document; returns null after the last one.</summary>
    /// <exception cref="InvalidYamlException">The document is invalid or exceeds a limit.</exception>
    public YamlValue? ReadDocument()
    {
        try
        {
            _parser.TryConsume<StreamStart>(out _);
            if (!_parser.TryConsume<DocumentStart>(out _))
            {
                return null;
            }

            var root = ReadValue(0);
            _parser.Consume<DocumentEnd>();
            return root;
        }
        catch (YamlException error)
        {
            // Some errors have the position where the enclosing map begins.
            var isBehind = error.End.Index <= _parser.Current?.End.Index;
            var position = isBehind ? _scanner.CurrentPosition : error.End;
            throw new InvalidYamlException(position.Line, error.Message.TrimEnd('.'));
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            // The library throws these exceptions with messages that name no cause.
            throw new InvalidYamlException(
                _parser.Current?.End.Line ?? 1,
                "a bracket or quote is not closed, or a line inside brackets is not indented");
        }
    }

    /// <summary>Reads the only document that is not empty; returns null if there is none.</summary>
    /// <exception cref="InvalidYamlException">The text is invalid, or has several documents.</exception>
    public YamlValue? ReadSingleDocument()
    {
        YamlValue? single = null;
        while (ReadDocument() is { } document)
        {
            if (document is not YamlScalar { IsNull: true })
            {
                Require(
                    single is null,
                    document.Line,
                    "only one YAML document is allowed; put each document after --- into its own file");
                single = document;
            }
        }

        return single;
    }

    private YamlValue ReadValue(int depth)
    {
        _parser.Accept<ParsingEvent>(out var start);
        var line = start!.Start.Line;
        Require(depth <= DepthMax, line, $"nested deeper than {DepthMax} levels");
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.TryGetValue(alias.Value, out var known)
                ? known with { IsAnchor = false }
                // The message omits the name, which may be a password that begins with a star.
                : throw new InvalidYamlException(line, "undefined anchor; put a text with a * in quotes");
        }

        var node = _parser.Consume<NodeEvent>();
        YamlValue value = node switch
        {
            Scalar scalar => new YamlScalar(line, scalar.Value, scalar.Style == ScalarStyle.Plain),
            SequenceStart => ReadList(line, depth),
            _ => ReadMap(line, depth),
        };
        if (!node.Tag.IsEmpty)
        {
            value = value with { Tag = node.Tag.Value };
        }

        if (!node.Anchor.IsEmpty)
        {
            value = value with { IsAnchor = true };
            _anchors[node.Anchor] = value;
        }

        return value;
    }

    private YamlList ReadList(long line, int depth)
    {
        List<YamlValue> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            CountEntry(line);
            items.Add(ReadValue(depth + 1));
        }

        return new YamlList(line, items);
    }

    private YamlMap ReadMap(long line, int depth)
    {
        List<(YamlScalar Key, YamlValue Value)> entries = [];
        List<YamlMap> merged = [];
        HashSet<string> names = [];
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            CountEntry(line);
            var name = ReadValue(depth + 1);
            var key = name as YamlScalar ?? throw new InvalidYamlException(
                name.Line, "a key must be a string; put text that begins with { or [ in quotes");
            var value = ReadValue(depth + 1);
            var items = value is YamlList list ? list.Items : [value];

            // An alias that lacks its asterisk must not vanish silently.
            if (key is { IsPlain: true, Text: "<<" } && items.All(item => item is YamlMap))
            {
                merged.AddRange(items.Cast<YamlMap>());
            }
            else if (!names.Add(key.Text) && _refusesDuplicates)
            {
                throw new InvalidYamlException(key.Line, $"duplicate key '{key.Text}'");
            }
            else
            {
                entries.Add((key, value));
            }
        }

        foreach (var entry in merged.SelectMany(map => map.Entries))
        {
            CountEntry(line);
            if (names.Add(entry.Key.Text))
            {
                entries.Add(entry);
            }
        }

        return new YamlMap(line, entries);
    }

    private void CountEntry(long line) =>
        Require(++_entries <= EntriesMax, line, "the text exceeds the maximum of 1,000,000 entries");

    private static void Require(bool condition, long line, string problem)
    {
        if (!condition)
        {
            throw new InvalidYamlException(line, problem);
        }
    }
}

internal sealed class InvalidYamlException(long line, string message) : Exception(message)
{
    public long Line => line;
}
