// Writes one line for each key or list, with dotted names.

using System.IO;
using System.Linq;
using Newtonsoft.Json;
using Tomlyn.Syntax;

namespace Kv.Formats;

internal static class TomlSink
{
    public static void Write(TextWriter text, KeyTree map, string parents = "")
    {
        foreach (var child in map.Children)
        {
            if (child.Row is null && !child.IsList)
            {
                Write(text, child, $"{parents}{Name(child.Name)}.");
            }
            else
            {
                text.WriteLine(parents + Entry(child));
            }
        }
    }

    private static string Entry(KeyTree node) => $"{Name(node.Name)} = {Inline(node)}";

    private static string Inline(KeyTree node) => node switch
    {
        { Literal: { } literal } => literal,
        { Row: var (key, value) } => Quoted(PlainFormat.Text(key, value)),
        { IsList: true } => $"[{string.Join(", ", node.Children.Select(Inline))}]",
        _ => $"{{ {string.Join(", ", node.Children.Select(Entry))} }}",
    };

    private static string Name(string name) => BareKeySyntax.IsBareKey(name) ? name : Quoted(name);

    /// <summary>A JSON string is a valid TOML string, except for one character.</summary>
    private static string Quoted(string text) => JsonConvert.ToString(text).Replace("\u007f", "\\u007f");
}
