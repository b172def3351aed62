// Plain scalars keep their exact text: YAML reads 01, yes and 1.10 as numbers and a boolean, but as values of
// keys they are text.

using System;
using Kv.Common.Yaml;
using Kv.PowerShell.Local;

namespace Kv.Formats;

internal static class YamlSource
{
    public static void Read(string text, EntrySink add)
    {
        try
        {
            if (new YamlReader(text).ReadSingleDocument() is { } root)
            {
                RequireStandardTag(root);
                AddMap(root as YamlMap ?? throw PlainFormat.NoMap(root.Line), [], add);
            }
        }
        catch (InvalidYamlException problem)
        {
            throw PlainFormat.Damaged(problem.Line, problem.Message);
        }
    }

    private static void AddMap(YamlMap map, string[] parent, EntrySink add)
    {
        foreach (var (key, value) in map.Entries)
        {
            if (key is { IsPlain: true, Text: "" })
            {
                throw PlainFormat.Damaged(key.Line, "an entry without a name");
            }

            if (key is { IsPlain: true, Text: "<<" })
            {
                throw PlainFormat.Damaged(key.Line, "'<<' can only merge maps");
            }

            Add(value, [.. parent, key.Text], (int)key.Line, add);
        }
    }

    private static void Add(YamlValue value, string[] names, int line, EntrySink add)
    {
        RequireStandardTag(value);
        switch (value)
        {
            case YamlScalar { IsNull: true, Text: "", Tag: null }:
                add(names, EntryKind.Blank, null, line);
                break;
            case YamlScalar { IsNull: true }:
                add(names, EntryKind.Null, null, line);
                break;
            case YamlScalar scalar:
                var isPlain = scalar is { IsPlain: true, Tag: null };
                add(names, isPlain ? EntryKind.Value : EntryKind.QuotedValue, Bytes(scalar), line);
                break;
            case YamlMap map:
                add(names, EntryKind.Map, null, line);
                AddMap(map, names, add);
                break;
            case YamlList { Items: var items }:
                add(names, EntryKind.List, null, line);
                for (var i = 0; i < items.Count; i++)
                {
                    Add(items[i], [.. names, $"{i}"], (int)items[i].Line, add);
                }

                break;
        }
    }

    private static byte[] Bytes(YamlScalar scalar)
    {
        try
        {
            var isBinary = scalar.Tag == YamlSink.BinaryTag;
            return isBinary ? Convert.FromBase64String(scalar.Text) : PlainFormat.Bytes(scalar.Text);
        }
        catch (FormatException)
        {
            throw PlainFormat.Damaged(scalar.Line, "the value is marked !!binary but is not valid base64");
        }
    }

    /// <summary>Without this check, "!secret db" would be stored as "db".</summary>
    private static void RequireStandardTag(YamlValue value)
    {
        if (value.Tag is { } tag and not "!"
            && !tag.StartsWith(YamlReader.StandardTags, StringComparison.Ordinal))
        {
            throw PlainFormat.Damaged(
                value.Line, $"only the file's own application can resolve the tag '{tag}'; write the value");
        }
    }
}
