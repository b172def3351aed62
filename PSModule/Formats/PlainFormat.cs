// Reads and writes keys and values in common file formats. The module calls this assembly through delegates
// that use only .NET types, because it is loaded in a separate context.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Kv.Common.Yaml;
using Kv.PowerShell.Local;

namespace Kv.Formats;

public static class PlainFormat
{
    private static readonly UTF8Encoding Strict = new(false, true);

    /// <summary>Reports the entries of a text in their order, each map or list before its content.</summary>
    /// <param name="format">Json, Yaml, Toml, Psd1, Env or Csv.</param>
    /// <param name="text">The text of the file.</param>
    /// <param name="add">An <see cref="EntrySink"/> that limits the depth and number of entries.</param>
    /// <param name="warn">Receives each warning, which begins with the line.</param>
    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static void Read(
        string format, string text, Action<string[], int, byte[]?, int> add, Action<string> warn)
    {
        EntrySink sink = (names, kind, value, line) => add(names, (int)kind, value, line);
        Action read = format switch
        {
            "Json" => () => JsonSource.Read(text, sink),
            "Yaml" => () => YamlSource.Read(text, sink),
            "Toml" => () => TomlSource.Read(WithLineFeeds(text), sink),
            "Psd1" => () => Psd1Source.Read(WithLineFeeds(text), sink),
            "Env" => () => EnvSource.Read(WithLineFeeds(text), sink, warn),
            "Csv" => () => new CsvSource(new StringReader(WithLineFeeds(text)), warn).Read(sink),
            _ => throw new ArgumentOutOfRangeException(nameof(format)),
        };
        read();
    }

    /// <summary>Writes keys, which must be in byte order.</summary>
    /// <param name="format">A format that <see cref="Read"/> takes, or RawCsv.</param>
    /// <param name="text">Receives the file.</param>
    /// <param name="separator">The separator in the keys.</param>
    /// <param name="asArray">Whether numbered keys become a list.</param>
    /// <param name="variableOf">Returns the name of a key in a .env file.</param>
    /// <param name="rows">The keys. A literal is a boolean or a number.</param>
    /// <exception cref="InvalidDataException">The format does not support a key or value.</exception>
    public static void Write(
        string format, TextWriter text, string separator, bool asArray, Func<string, string> variableOf,
        List<(string Key, byte[] Value, bool IsLiteral)> rows)
    {
        var untyped = rows.Select(static row => (row.Key, row.Value));
        Action write = format switch
        {
            "Json" => () => JsonSink.Write(text, KeyTree.Of(rows, separator, asArray)),
            "Yaml" => () => YamlSink.Write(text, KeyTree.Of(rows, separator, asArray)),
            "Toml" => () => TomlSink.Write(text, KeyTree.Of(rows, separator, asArray)),
            "Psd1" => () => Psd1Sink.Write(text, KeyTree.Of(rows, separator, asArray)),
            "Env" => () => EnvSink.Write(text, untyped, variableOf),
            "Csv" or "RawCsv" => () => CsvSink.Write(text, untyped, escapesFormulas: format == "Csv"),
            _ => throw new ArgumentOutOfRangeException(nameof(format)),
        };
        write();
    }

    /// <summary>Writes a map as YAML. Each value is a map of the same type, a list of objects, a value in
    /// bytes, or an array of strings, which is written on one line.</summary>
    /// <param name="text">Receives the file.</param>
    /// <param name="map">The names and their values.</param>
    public static void WriteYaml(TextWriter text, List<(string Name, object Value)> map) =>
        YamlSink.Write(text, map);

    /// <inheritdoc cref="YamlEdit.Set"/>
    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static string SetYaml(string text, string key, string? value)
    {
        try
        {
            return YamlEdit.Set(text, key, value);
        }
        catch (InvalidYamlException problem)
        {
            throw Damaged(problem.Line, problem.Message);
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

    internal static string Text(string key, byte[] value) => TryText(value) ?? throw new InvalidDataException(
        $"the value of '{key}' is not text; only YAML, folders and the format Exact support binary values");

    internal static InvalidDataException Damaged(long line, string why) =>
        new($"line {Math.Max(line, 1)}: {why}");

    /// <summary>Such a list is usually the dump of another store, whose keys are inside the items.</summary>
    internal static InvalidDataException NoMap(long line) => Damaged(
        line, "the top level must be a map of names and values, not a list or a single value");

    /// <summary>A value of several lines must not depend on whether Git checks the file out with
    /// CRLF.</summary>
    private static string WithLineFeeds(string text) => text.Replace("\r\n", "\n").Replace('\r', '\n');
}
