using System;
using System.Collections.Generic;
using System.IO;
using Newtonsoft.Json;

namespace Kv.Formats;

internal sealed class JsonSink : TreeSink
{
    private readonly JsonTextWriter _json;

    private JsonSink(JsonTextWriter json, string separator, Action<string> warn)
        : base(separator, warn) => _json = json;

    public static void Write(TextWriter text, string separator, bool asArray, IEnumerable<(string Key, byte[] Value)> rows, Action<string> warn)
    {
        using var json = new JsonTextWriter(text) { Formatting = Formatting.Indented, CloseOutput = false };
        var sink = new JsonSink(json, separator, warn);
        if (asArray)
        {
            sink.Tree(KeyTree.Of(separator, rows, warn));
        }
        else
        {
            json.WriteStartObject();
            sink.WriteAll(rows);
            json.WriteEndObject();
        }

        text.WriteLine();
    }

    protected override void Open(string name)
    {
        _json.WritePropertyName(name);
        _json.WriteStartObject();
    }

    protected override void Close() => _json.WriteEndObject();

    protected override void Value(string name, string key, byte[] value)
    {
        _json.WritePropertyName(name);
        _json.WriteValue(PlainFormat.Text(key, value));
    }

    private void Tree(KeyTree.Node node)
    {
        if (node.Row is var (key, value))
        {
            _json.WriteValue(PlainFormat.Text(key, value));
        }
        else if (node.Items() is { } items)
        {
            _json.WriteStartArray();
            items.ForEach(Tree);
            _json.WriteEndArray();
        }
        else
        {
            _json.WriteStartObject();
            foreach (var child in node.Children)
            {
                _json.WritePropertyName(child.Name);
                Tree(child);
            }

            _json.WriteEndObject();
        }
    }
}
