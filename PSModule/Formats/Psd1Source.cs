// Reads PowerShell's data files from their syntax tree, so that nothing runs and numbers keep their text.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Management.Automation.Language;
using Kv.PowerShell.Local;

namespace Kv.Formats;

internal sealed class Psd1Source(EntrySink add)
{
    public static void Read(string text, EntrySink add)
    {
        Psd1Tokens.Check(text);
        var script = Parser.ParseInput(text, out _, out var errors);
        if (errors.FirstOrDefault() is { } error)
        {
            throw PlainFormat.Damaged(error.Extent.StartLineNumber, error.Message.TrimEnd('.'));
        }

        var statements = script.EndBlock.Statements;
        if (statements.Count == 0)
        {
            return;
        }

        if (statements.Count > 1 || ValueOf(statements[0]) is not HashtableAst root)
        {
            throw PlainFormat.NoMap(Line(statements[statements.Count - 1]));
        }

        new Psd1Source(add).AddMap(root, []);
    }

    /// <summary>Removes the syntax around a value.</summary>
    private static Ast ValueOf(Ast node) => node switch
    {
        PipelineAst { PipelineElements: { Count: 1 } elements } => ValueOf(elements[0]),
        CommandExpressionAst command => ValueOf(command.Expression),
        ParenExpressionAst inner => ValueOf(inner.Pipeline),
        ConvertExpressionAst { Child: HashtableAst ordered } => ordered,
        _ => node,
    };

    /// <summary>Returns null for a value that is not an array. Within @( ), a statement that is an array
    /// contributes its items, and not itself.</summary>
    private static IEnumerable<Ast>? ItemsOf(Ast value) => value switch
    {
        ArrayLiteralAst array => array.Elements,
        ArrayExpressionAst array =>
            array.SubExpression.Statements.Select(ValueOf).SelectMany(static one => ItemsOf(one) ?? [one]),
        _ => null,
    };

    /// <summary>Returns null for $null.</summary>
    private static string? TextOf(Ast value) => value switch
    {
        StringConstantExpressionAst text => text.Value,
        ConstantExpressionAst number => SpellingOf(number),
        VariableExpressionAst when IsVariable(value, "$true") => "true",
        VariableExpressionAst when IsVariable(value, "$false") => "false",
        VariableExpressionAst when IsVariable(value, "$null") => null,
        _ => throw Psd1Tokens.NotConstant(Line(value)),
    };

    /// <summary>Only PowerShell knows spellings such as 10MB, so they are stored as their values.</summary>
    private static string SpellingOf(ConstantExpressionAst number) =>
        double.TryParse(number.Extent.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
            ? number.Extent.Text
            : Convert.ToString(number.Value, CultureInfo.InvariantCulture);

    private static bool IsVariable(Ast value, string name) =>
        value.Extent.Text.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static int Line(Ast node) => node.Extent.StartLineNumber;

    private void AddMap(HashtableAst map, string[] parent)
    {
        foreach (var pair in map.KeyValuePairs)
        {
            var line = Line(pair.Item1);
            var name = TextOf(pair.Item1) ?? throw PlainFormat.Damaged(line, "an entry without a name");
            Add(ValueOf(pair.Item2), [.. parent, name], line);
        }
    }

    private void Add(Ast value, string[] names, int line)
    {
        if (value is HashtableAst map)
        {
            add(names, EntryKind.Map, null, line);
            AddMap(map, names);
        }
        else if (ItemsOf(value) is { } items)
        {
            add(names, EntryKind.List, null, line);
            var index = 0;
            foreach (var item in items)
            {
                Add(ValueOf(item), [.. names, $"{index++}"], Line(item));
            }
        }
        else if (TextOf(value) is { } text)
        {
            add(names, EntryKind.Value, PlainFormat.Bytes(text), line);
        }
        else
        {
            add(names, EntryKind.Null, null, line);
        }
    }
}
