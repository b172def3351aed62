// Reads and writes keys and values in common file formats. The module calls this assembly through delegates that use only .NET
// types, because it is loaded in a separate context.

using System;
using System.Collections;
using System.Collections.Generic;
using System.IO;
using System.Text;

namespace Kv.Formats;

public static class PlainFormat
{
    private static readonly UTF8Encoding Strict = new(false, true);

    /// <summary>Reads a file key by key.</summary>
    /// <param name="format">Json, Yaml, Toml, Env, Csv, or AppSettings for the JSON of a .NET application.</param>
    /// <param name="open">Opens the file. It is read again to explain an error.</param>
    /// <param name="separator">Joins the names of nested maps to a key.</param>
    /// <param name="warn">Called with the line of everything that is skipped.</param>
    /// <param name="isTaken">Returns true if a key or folder already has this name.</param>
    /// <returns>Keys with value and line. The value is null for an empty map or list.</returns>
    /// <exception cref="InvalidDataException">The file is invalid; the message begins with the line.</exception>
    public static IEnumerable<(string Key, byte[]? Value, int Line)> Read(
        string format, Func<TextReader> open, string separator, Action<string> warn, Func<string, bool> isTaken)
    {
        using var text = open();
        using var rows = Rows(format, text, open, separator, warn, isTaken).GetEnumerator();
        while (MoveNext(rows, open))
        {
            yield return rows.Current;
        }
    }

    /// <summary>Writes keys, which must be in byte order. CSV enumerates them twice.</summary>
    /// <exception cref="InvalidDataException">The format does not support a key or value; the message names it.</exception>
    public static void Write(
        string format, TextWriter text, string separator, bool asArray, IEnumerable<(string Key, byte[] Value)> rows, Action<string> warn)
    {
        switch (format)
        {
            case "Json":
                JsonSink.Write(text, separator, asArray, rows, warn);
                break;
            case "Yaml":
                YamlSink.Write(text, separator, asArray, rows, warn);
                break;
            case "Toml":
                TomlSink.Write(text, separator, asArray, rows, warn);
                break;
            case "Env":
                EnvSink.Write(text, rows, warn);
                break;
            case "Csv" or "RawCsv":
                CsvSink.Write(text, rows, escapesFormulas: format == "Csv");
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(format));
        }
    }

    internal static byte[] Bytes(string text) => Strict.GetBytes(text);

    /// <summary>The value as text; null if it is not text.</summary>
    internal static string? TryText(byte[] value)
    {
        try
        {
            return Strict.GetString(value);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    internal static string Text(string key, byte[] value) =>
        TryText(value) ?? throw new InvalidDataException($"the value of '{key}' is not text; only YAML, folders and the format Exact support binary values");

    internal static string Join(string? parent, string name, string separator) => parent is null ? name : parent + separator + name;

    /// <summary>The warning for a repeated map, of which some programs only use the last occurrence.</summary>
    internal static string Twice(long line, string key) =>
        FormattableString.Invariant($"line {line}: '{key}' appears again and is merged with the first one");

    internal static DamagedException Damaged(long line, string why) => new(Math.Max(line, 1), why);

    private static IEnumerable<(string Key, byte[]? Value, int Line)> Rows(
        string format, TextReader text, Func<TextReader> open, string separator, Action<string> warn, Func<string, bool> isTaken) => format switch
        {
            "Json" or "AppSettings" => new JsonSource(text, separator, warn, isTaken) { IsAppSettings = format == "AppSettings" }.Read(),
            "Yaml" => new YamlSource(text, open, separator, warn, isTaken).Read(),
            "Toml" => new TomlSource(text, separator).Read(),
            "Env" => new EnvSource(text, warn).Read(),
            "Csv" => new CsvSource(text, warn).Read(),
            _ => throw new ArgumentOutOfRangeException(nameof(format)),
        };

    private static bool MoveNext(IEnumerator rows, Func<TextReader> open)
    {
        try
        {
            return rows.MoveNext();
        }
        catch (DamagedException damage)
        {
            using var text = open();
            var why = FaultyLine.CauseOf(text, damage.Line) is { } cause ? $"{cause} ({damage.Message})" : damage.Message;
            throw new InvalidDataException(FormattableString.Invariant($"line {damage.Line}: {why}"));
        }
    }
}
