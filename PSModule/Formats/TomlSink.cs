// Writes one line per key, with dotted names. Tables would require sorting: a table's own values must precede its subtables, and
// a table cannot be continued later.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Newtonsoft.Json;
using Tomlyn.Syntax;

namespace Kv.Formats;

internal sealed class TomlSink(TextWriter text, string separator, Action<string> warn) : TreeSink(separator, warn)
{
    private readonly Stack<string> _tables = new([string.Empty]);

    public static void Write(TextWriter text, string separator, bool asArray, IEnumerable<(string Key, byte[] Value)> rows, Action<string> warn)
    {
        var sink = new TomlSink(text, separator, warn);
        if (asArray)
        {
            // The root of a TOML file is always a table.
            KeyTree.Of(separator, rows, warn).Children.ForEach(sink.Tree);
        }
        else
        {
            sink.WriteAll(rows);
        }
    }

    protected override void Open(string name) => _tables.Push(_tables.Peek() + Name(name) + ".");

    protected override void Close() => _tables.Pop();

    protected override void Value(string name, string key, byte[] value) =>
        text.WriteLine($"{_tables.Peek()}{Name(name)} = {Quoted(PlainFormat.Text(key, value))}");

    private void Tree(KeyTree.Node node)
    {
        if (node.Row is not null || node.Items() is not null)
        {
            text.WriteLine(_tables.Peek() + Entry(node));
            return;
        }

        Open(node.Name);
        node.Children.ForEach(Tree);
        Close();
    }

    private static string Entry(KeyTree.Node node) => $"{Name(node.Name)} = {Inline(node)}";

    private static string Inline(KeyTree.Node node) =>
        node.Row is var (key, value) ? Quoted(PlainFormat.Text(key, value))
        : node.Items() is { } items ? $"[{string.Join(", ", items.Select(Inline))}]"
        : $"{{ {string.Join(", ", node.Children.Select(Entry))} }}";

    private static string Name(string name) => BareKeySyntax.IsBareKey(name) ? name : Quoted(name);

    /// <summary>A JSON string is a valid TOML string, except for one character.</summary>
    private static string Quoted(string text) => JsonConvert.ToString(text).Replace("\u007f", "\\u007f");
}
