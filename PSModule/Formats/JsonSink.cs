using System.IO;
using Newtonsoft.Json;

namespace Kv.Formats;

internal static class JsonSink
{
    public static void Write(TextWriter text, KeyTree root)
    {
        using var json = new JsonTextWriter(text) { Formatting = Formatting.Indented, CloseOutput = false };
        Write(json, root);
        text.WriteLine();
    }

    private static void Write(JsonTextWriter json, KeyTree node)
    {
        if (node.Literal is { } literal)
        {
            json.WriteRawValue(literal);
        }
        else if (node.Row is var (key, value))
        {
            json.WriteValue(PlainFormat.Text(key, value));
        }
        else if (node.IsList)
        {
            json.WriteStartArray();
            node.Children.ForEach(item => Write(json, item));
            json.WriteEndArray();
        }
        else
        {
            json.WriteStartObject();
            foreach (var child in node.Children)
            {
                json.WritePropertyName(child.Name);
                Write(json, child);
            }

            json.WriteEndObject();
        }
    }
}
