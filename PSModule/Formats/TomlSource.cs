// Reads TOML from its syntax tree, so that numbers and dates keep their exact text.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Tomlyn;
using Tomlyn.Syntax;

namespace Kv.Formats;

internal sealed class TomlSource(TextReader text, string separator)
{
    /// <summary>The parser reports this error for a tab in a string, but reads it correctly. TOML allows tabs there.</summary>
    private const string TabRefused = @"Invalid control character found \t";

    private readonly TomlText _text = new(text.ReadToEnd());

    /// <summary>The current number of tables in each array of tables.</summary>
    private readonly Dictionary<string, int> _counts = [];

    public IEnumerable<(string Key, byte[]? Value, int Line)> Read()
    {
        var document = Toml.Parse(_text.Text);
        if (document.Diagnostics.FirstOrDefault(static d => d.Kind == DiagnosticMessageKind.Error && d.Message != TabRefused) is { } error)
        {
            throw PlainFormat.Damaged(_text.Line(error.Span), error.Message.TrimEnd('.'));
        }

        var parents = new HashSet<string>(document.Tables.SelectMany(table => Parents(Names(table.Name!))));
        foreach (var row in document.KeyValues.SelectMany(item => Item(item, null)).Concat(document.Tables.SelectMany(table => Table(table, parents))))
        {
            yield return row;
        }
    }

    private IEnumerable<string> Parents(List<string> names) => names.Select((_, i) => string.Join(separator, names.Take(i)));

    private IEnumerable<(string Key, byte[]? Value, int Line)> Table(TableSyntaxBase table, HashSet<string> parents)
    {
        string? key = null;
        var names = Names(table.Name!);
        for (var i = 0; i < names.Count; i++)
        {
            key = PlainFormat.Join(key, names[i], separator);
            var isNew = table is TableArraySyntax && i == names.Count - 1;
            if (isNew || _counts.ContainsKey(key))
            {
                _counts.TryGetValue(key, out var count);
                _counts[key] = count += isNew ? 1 : 0;
                key = PlainFormat.Join(key, FormattableString.Invariant($"{count - 1}"), separator);
            }
        }

        return table.Items.ChildrenCount > 0 || parents.Contains(string.Join(separator, names))
            ? table.Items.SelectMany(item => Item(item, key))
            : [(key!, null, Line(table))];
    }

    private IEnumerable<(string Key, byte[]? Value, int Line)> Item(KeyValueSyntax item, string? parent) =>
        Value(item.Value!, Names(item.Key!).Aggregate(parent, (key, name) => PlainFormat.Join(key, name, separator))!);

    private IEnumerable<(string Key, byte[]? Value, int Line)> Value(ValueSyntax value, string key) => value switch
    {
        ArraySyntax { Items.ChildrenCount: 0 } or InlineTableSyntax { Items.ChildrenCount: 0 } => [(key, null, Line(value))],
        ArraySyntax array => array.Items.SelectMany(
            (item, i) => Value(item.Value!, PlainFormat.Join(key, FormattableString.Invariant($"{i}"), separator))),
        InlineTableSyntax table => table.Items.SelectMany(item => Item(item.KeyValue!, key)),
        StringValueSyntax text => [(key, PlainFormat.Bytes(text.Value!), Line(value))],

        // The node's own text would include a following comment.
        _ => [(key, PlainFormat.Bytes(((SyntaxToken)value.GetChild(0)!).Text!), Line(value))],
    };

    private static List<string> Names(KeySyntax key) => [Name(key.Key!), .. key.DotKeys.Select(static dotted => Name(dotted.Key!))];

    private static string Name(BareKeyOrStringValueSyntax name) => name is StringValueSyntax text ? text.Value! : ((BareKeySyntax)name).Key!.Text!;

    private int Line(SyntaxNode node) => _text.Line(node.Span);
}
