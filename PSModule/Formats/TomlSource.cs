// Reads TOML 1.0 from its syntax tree, so that numbers and dates keep their exact text. The versions of
// Tomlyn that read TOML 1.1 need System.Text.Json 10, which Windows PowerShell and PowerShell 7.4 lack.

using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Local;
using Tomlyn;
using Tomlyn.Syntax;

namespace Kv.Formats;

internal sealed class TomlSource(EntrySink add)
{
    /// <summary>TOML allows a tab in a string. The parser reads it, but also reports this error.</summary>
    private const string TabRefused = @"Invalid control character found \t";

    /// <summary>The current number of tables in each array of tables.</summary>
    private readonly Dictionary<string, int> _counts = [];

    public static void Read(string text, EntrySink add)
    {
        TomlDepth.Check(text);
        var document = Toml.Parse(text);
        var errors = document.Diagnostics.Where(static d => d.Kind == DiagnosticMessageKind.Error);
        if (errors.FirstOrDefault(static d => d.Message != TabRefused) is { } error)
        {
            throw PlainFormat.Damaged(error.Span.Start.Line + 1, error.Message.TrimEnd('.'));
        }

        var source = new TomlSource(add);
        source.AddItems(document.KeyValues, []);
        foreach (var table in document.Tables)
        {
            source.AddTable(table);
        }
    }

    private void AddTable(TableSyntaxBase table)
    {
        var header = Names(table.Name!);
        string[] names = [];
        for (var i = 0; i < header.Length; i++)
        {
            names = [.. names, header[i]];
            var id = string.Join("\0", names);
            _counts.TryGetValue(id, out var count);
            if (table is TableArraySyntax && i == header.Length - 1)
            {
                if (count == 0)
                {
                    add(names, EntryKind.List, null, Line(table));
                }

                _counts[id] = ++count;
            }

            // The name of an array of tables refers to its last table.
            if (count > 0)
            {
                names = [.. names, $"{count - 1}"];
            }
        }

        add(names, EntryKind.Map, null, Line(table));
        AddItems(table.Items, names);
    }

    private void AddItems(IEnumerable<KeyValueSyntax> items, string[] parent)
    {
        foreach (var item in items)
        {
            Add(item.Value!, [.. parent, .. Names(item.Key!)]);
        }
    }

    private void Add(ValueSyntax value, string[] names)
    {
        if (value is ArraySyntax array)
        {
            add(names, EntryKind.List, null, Line(value));
            var index = 0;
            foreach (var item in array.Items)
            {
                Add(item.Value!, [.. names, $"{index++}"]);
            }
        }
        else if (value is InlineTableSyntax table)
        {
            add(names, EntryKind.Map, null, Line(value));
            AddItems(table.Items.Select(static item => item.KeyValue!), names);
        }
        else
        {
            // The node's own text would include a following comment.
            var text = (value as StringValueSyntax)?.Value ?? ((SyntaxToken)value.GetChild(0)!).Text;
            add(names, EntryKind.Value, PlainFormat.Bytes(text!), Line(value));
        }
    }

    private static string[] Names(KeySyntax key) =>
        [Name(key.Key!), .. key.DotKeys.Select(static dotted => Name(dotted.Key!))];

    private static string Name(BareKeyOrStringValueSyntax name) =>
        name is StringValueSyntax text ? text.Value! : ((BareKeySyntax)name).Key!.Text!;

    private static int Line(SyntaxNode node) => node.Span.Start.Line + 1;
}
