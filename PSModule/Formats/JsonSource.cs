// JSON with comments and trailing commas. Numbers keep their exact text.

using System;
using System.IO;
using Kv.PowerShell.Local;
using Newtonsoft.Json;

namespace Kv.Formats;

internal sealed class JsonSource(JsonTextReader json, string[] lines, EntrySink add)
{
    public static void Read(string text, EntrySink add)
    {
        using var json = new JsonTextReader(new StringReader(text));
        json.DateParseHandling = DateParseHandling.None;
        try
        {
            new JsonSource(json, text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None), add).ReadRoot();
        }
        catch (JsonException exception)
        {
            throw PlainFormat.Damaged(json.LineNumber, exception.Message.TrimEnd('.'));
        }
    }

    private void ReadRoot()
    {
        if (!TryNext())
        {
            return;
        }

        if (json.TokenType != JsonToken.StartObject)
        {
            throw PlainFormat.NoMap(json.LineNumber);
        }

        ReadContent([]);

        // The reader throws if anything but a comment follows.
        TryNext();
    }

    private void ReadContent(string[] parent)
    {
        for (var index = 0; Next() is not (JsonToken.EndObject or JsonToken.EndArray); index++)
        {
            var line = json.LineNumber;
            var name = $"{index}";
            if (json.TokenType == JsonToken.PropertyName)
            {
                name = (string)json.Value!;
                Next();
            }

            string[] names = [.. parent, name];
            if (json.TokenType is JsonToken.StartObject or JsonToken.StartArray)
            {
                var kind = json.TokenType == JsonToken.StartArray ? EntryKind.List : EntryKind.Map;
                add(names, kind, null, line);
                ReadContent(names);
            }
            else if (json.TokenType == JsonToken.Null)
            {
                add(names, EntryKind.Null, null, line);
            }
            else
            {
                add(names, EntryKind.Value, PlainFormat.Bytes(Scalar()), line);
            }
        }
    }

    private string Scalar() => json.TokenType switch
    {
        JsonToken.String => (string)json.Value!,
        JsonToken.Integer or JsonToken.Float or JsonToken.Boolean => LastWord(),
        _ => throw PlainFormat.Damaged(json.LineNumber, "a value is missing"),
    };

    /// <summary>The reader offers only the converted number, in which 1.10 has become 1.1.</summary>
    private string LastWord()
    {
        var line = lines[json.LineNumber - 1];
        var start = json.LinePosition;
        while (start > 0 && (char.IsLetterOrDigit(line[start - 1]) || line[start - 1] is '-' or '+' or '.'))
        {
            start--;
        }

        return line.Substring(start, json.LinePosition - start);
    }

    private JsonToken Next() =>
        TryNext() ? json.TokenType : throw PlainFormat.Damaged(json.LineNumber, "unexpected end of file");

    private bool TryNext()
    {
        while (json.Read())
        {
            if (json.TokenType != JsonToken.Comment)
            {
                return true;
            }
        }

        return false;
    }
}
