// JSON with comments and trailing commas. Numbers keep their exact text.

using System;
using System.Collections.Generic;
using System.IO;
using Kv.Node.Options;
using Newtonsoft.Json;

namespace Kv.Formats;

internal sealed class JsonSource : IDisposable
{
    private readonly string _separator;
    private readonly Action<string> _warn;
    private readonly Func<string, bool> _isTaken;
    private readonly LineReader _lines;
    private readonly JsonTextReader _json;

    public JsonSource(TextReader text, string separator, Action<string> warn, Func<string, bool> isTaken)
    {
        _separator = separator;
        _warn = warn;
        _isTaken = isTaken;
        _lines = new LineReader(text, static lines => lines);
        _json = new JsonTextReader(_lines) { DateParseHandling = DateParseHandling.None, FloatParseHandling = FloatParseHandling.Double };
    }

    /// <summary>Whether to warn about entries that .NET binds differently from keys than from the file.</summary>
    public bool IsAppSettings { get; set; }

    public void Dispose() => _json.Close();

    public IEnumerable<(string Key, byte[]? Value, int Line)> Read()
    {
        if (!Next())
        {
            yield break;
        }

        if (_json.TokenType is not (JsonToken.StartObject or JsonToken.StartArray))
        {
            throw PlainFormat.Damaged(_json.LineNumber, "the file contains a single value without a key");
        }

        foreach (var row in Node(null))
        {
            yield return row;
        }

        if (Next())
        {
            throw PlainFormat.Damaged(_json.LineNumber, "unexpected text after the end of the JSON value");
        }
    }

    private IEnumerable<(string Key, byte[]? Value, int Line)> Node(string? key)
    {
        if (_json.TokenType is not (JsonToken.StartObject or JsonToken.StartArray))
        {
            WarnOfBinding(_json.TokenType == JsonToken.Null, key!, "the text \"null\"");
            yield return (key!, PlainFormat.Bytes(Scalar()), _json.LineNumber);
            yield break;
        }

        if (key is not null && _isTaken(key))
        {
            _warn(PlainFormat.Twice(_json.LineNumber, key));
        }

        var isArray = _json.TokenType == JsonToken.StartArray;
        var count = 0;
        while (NextInside() is not (JsonToken.EndObject or JsonToken.EndArray))
        {
            var name = isArray ? FormattableString.Invariant($"{count}") : (string)_json.Value!;
            count++;
            WarnOfBinding(name.Contains("/"), name, "nested sections");
            if (!isArray)
            {
                NextInside();
            }

            foreach (var row in Node(PlainFormat.Join(key, name, _separator)))
            {
                yield return row;
            }
        }

        if (count == 0 && key is not null)
        {
            yield return (key, null, _json.LineNumber);
        }
    }

    private void WarnOfBinding(bool differs, string name, string result)
    {
        if (IsAppSettings && differs)
        {
            _warn(FormattableString.Invariant(
                $"line {_json.LineNumber}: .NET will bind '{name}' as {result}. To bind like the file, store it as one key and use AddKvJsonConfiguration"));
        }
    }

    private string Scalar() => _json.TokenType switch
    {
        JsonToken.String => (string)_json.Value!,
        JsonToken.Integer or JsonToken.Float => _lines.WordBefore(_json.LinePosition),
        JsonToken.Boolean => (bool)_json.Value! ? "true" : "false",
        JsonToken.Null => "null",
        _ => throw PlainFormat.Damaged(_json.LineNumber, $"'{_json.Value}' is not a valid value"),
    };

    private JsonToken NextInside() => Next() ? _json.TokenType : throw PlainFormat.Damaged(_json.LineNumber, "unexpected end of file");

    /// <summary>Moves to the next token and skips comments.</summary>
    private bool Next()
    {
        try
        {
            while (_json.Read())
            {
                if (_json.TokenType != JsonToken.Comment)
                {
                    return true;
                }
            }

            return false;
        }
        catch (JsonException exception)
        {
            throw PlainFormat.Damaged(_json.LineNumber, exception.Message.TrimEnd('.'));
        }
    }
}
