// The file of Export-KvKey, with one JSON object per line. The first line identifies the format and the revision of the keys, the
// last contains their number, to detect truncated files. Each line in between is a key: text as "key" and "value", bytes that are
// not valid UTF-8 as base64 in "keyBytes" and "valueBytes".
// A secret has "secret" or "secretBytes" and "type" instead of a value, so that a reader without secrets
// refuses the file instead of storing a plain value.

using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Commands;

internal static class ExportFile
{
    private const string Format = "kv-export";
    private const int Version = 1;
    private const string Start = $"{{\"format\":\"{Format}\"";
    private static readonly UTF8Encoding Strict = new(false, true);

    /// <summary>True if a file begins like one from Export-KvKey, regardless of its name.</summary>
    public static bool IsOne(string path)
    {
        using var text = new StreamReader(path);
        var start = new char[Start.Length];
        return text.ReadBlock(start, 0, start.Length) == start.Length && new string(start) == Start;
    }

    public static string Header(long revision) =>
        Line(new("format", Format), new("version", Version), new("revision", revision));

    public static string Row(KeyWrite row) => row.SecretType is { } type
        ? Line(Property("key", row.Key), Property("secret", row.Value), new("type", type))
        : Line(Property("key", row.Key), Property("value", row.Value));

    public static string Footer(long count) => Line(new JProperty("count", count));

    /// <summary>Reads the first line, and returns the revision of the keys.</summary>
    /// <exception cref="KvValueException">The file is not from Export-KvKey, or has a newer version.</exception>
    public static long ReadHeader(TextReader text, string path)
    {
        var header = Parse(text.ReadLine(), path, 1);
        return (string?)header["format"] == Format && (int?)header["version"] == Version
            ? (long?)header["revision"] ?? 0
            : throw NoExport(path);
    }

    /// <summary>Reads the keys, and fails at the end unless the last line confirms their number.</summary>
    /// <exception cref="KvValueException">A line is damaged, or the file is truncated.</exception>
    public static IEnumerable<KeyWrite> ReadRows(TextReader text, string path)
    {
        for (long count = 0, line = 2; ; count++, line++)
        {
            var item = Parse(text.ReadLine(), path, line);
            if (item["count"] is { } said)
            {
                if ((long)said != count || text.ReadToEnd().Trim().Length > 0)
                {
                    throw Damaged(path, line, "the file does not have the stated number of keys");
                }

                yield break;
            }

            var key = Bytes(item, "key", path, line);
            yield return (item["secret"] ?? item["secretBytes"]) is null
                ? new(key, Bytes(item, "value", path, line))
                : new(key, Bytes(item, "secret", path, line), KvText.Decode(Bytes(item, "type", path, line)));
        }
    }

    private static JObject Parse(string? line, string path, long number)
    {
        if (line is null)
        {
            throw Damaged(path, number, "the file is truncated");
        }

        try
        {
            // Strings that look like dates must remain strings.
            using var reader = new JsonTextReader(new StringReader(line)) { DateParseHandling = DateParseHandling.None };
            return JObject.Load(reader);
        }
        catch (JsonException exception)
        {
            throw number == 1 ? NoExport(path) : Damaged(path, number, exception.Message.TrimEnd('.'));
        }
    }

    private static byte[] Bytes(JObject item, string name, string path, long line)
    {
        try
        {
            return item[name] is { Type: JTokenType.String } text ? Strict.GetBytes((string)text!)
                : item[name + "Bytes"] is { Type: JTokenType.String } base64 ? Convert.FromBase64String((string)base64!)
                : throw Damaged(path, line, $"{name} is missing");
        }
        catch (Exception exception) when (exception is FormatException or EncoderFallbackException)
        {
            throw Damaged(path, line, exception.Message);
        }
    }

    private static KvValueException NoExport(string path) =>
        Damaged(
            path, 1, "the file is not from Export-KvKey, or has a newer version",
            "If it is a JSON, YAML, TOML, .psd1, CSV or .env file, specify -Format.");

    private static KvValueException Damaged(string path, long line, string why, string? advice = null) => new(
        KvErrorId.ExportInvalid, ErrorCategory.InvalidData, FormattableString.Invariant($"{path}, line {line}: {why}."))
    {
        RecommendedAction = advice,
    };

    private static string Line(params JProperty[] fields) => new JObject(fields).ToString(Formatting.None);

    private static JProperty Property(string name, byte[] bytes)
    {
        var text = KvText.Decode(bytes);
        return KvText.IsText(text) ? new(name, text) : new(name + "Bytes", Convert.ToBase64String(bytes));
    }
}
