using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation.Language;
using System.Text.RegularExpressions;

namespace Kv.Formats;

internal static class Psd1Sink
{
    private const string Indent = "    ";

    private static readonly Regex BareName = new(@"^[A-Za-z_][A-Za-z0-9_]*\z");
    private static readonly Regex NeedsEscapes = new(@"[\0\t\r\n]");
    private static readonly Regex Escaped = new(@"[\0\t\r\n`$""\u201C-\u201E]");

    public static void Write(TextWriter text, KeyTree root)
    {
        // Without a byte order mark, Windows PowerShell reads the file in the system's code page.
        text.Write('\uFEFF');
        Write(text, root, string.Empty);
        text.WriteLine();
    }

    private static void Write(TextWriter text, KeyTree node, string indent)
    {
        if (node.Row is var (key, value))
        {
            text.Write(node.Literal switch
            {
                null => Quoted(PlainFormat.Text(key, value)),
                "true" or "false" => "$" + node.Literal,
                var number => number,
            });
        }
        else if (node.IsList)
        {
            WriteList(text, node, indent);
        }
        else
        {
            WriteMap(text, node, indent);
        }
    }

    private static void WriteList(TextWriter text, KeyTree list, string indent)
    {
        text.WriteLine("@(");
        foreach (var item in list.Children)
        {
            // Without the comma, the items of an inner array would become items of this one.
            text.Write(indent + Indent + (item.IsList ? "," : string.Empty));
            Write(text, item, indent + Indent);
            text.WriteLine();
        }

        text.Write(indent + ")");
    }

    private static void WriteMap(TextWriter text, KeyTree map, string indent)
    {
        Dictionary<string, KeyTree> earlier = new(StringComparer.OrdinalIgnoreCase);
        text.WriteLine("@{");
        foreach (var child in map.Children)
        {
            if (earlier.TryGetValue(child.Name, out var other))
            {
                throw new InvalidDataException(
                    $"'{FirstKey(other)}' and '{FirstKey(child)}' have names that differ only in case, which "
                    + "a hashtable cannot distinguish; rename one of them, or use another format");
            }

            earlier[child.Name] = child;
            var name = BareName.IsMatch(child.Name) ? child.Name : Quoted(child.Name);
            text.Write($"{indent}{Indent}{name} = ");
            Write(text, child, indent + Indent);
            text.WriteLine();
        }

        text.Write(indent + "}");
    }

    private static string FirstKey(KeyTree node) => node.Row?.Key ?? FirstKey(node.Children[0]);

    /// <summary>Line breaks are escaped, so that they do not depend on the checkout.</summary>
    private static string Quoted(string text) => NeedsEscapes.IsMatch(text)
        ? $"\"{Escaped.Replace(text, static found => Escape(found.Value[0]))}\""
        : $"'{CodeGeneration.EscapeSingleQuotedStringContent(text)}'";

    private static string Escape(char c) => c switch
    {
        '\0' => "`0",
        '\t' => "`t",
        '\r' => "`r",
        '\n' => "`n",
        _ => $"`{c}",
    };
}
