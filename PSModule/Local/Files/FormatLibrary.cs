// Calls the readers and writers in Kv.Formats.dll.

using System;
using System.Collections.Generic;
using System.IO;
using Kv.PowerShell.Libraries;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class FormatLibrary
{
    public delegate void Writer(
        string format, TextWriter text, string separator, bool asArray, Func<string, string> variableOf,
        List<(string, byte[], bool)> rows);

    private delegate void Reader(
        string format, string text, Action<string[], int, byte[]?, int> add, Action<string> warn);

    private static readonly Lazy<Type> Entry = new(() => PrivateLibraries.Find("Kv.Formats.PlainFormat"));

    public static Writer Write => Find<Writer>(nameof(Write));

    /// <summary>Writes a document that is not a tree of keys; PlainFormat describes its parts.</summary>
    public static void WriteYaml(TextWriter text, List<(string, object)> map) =>
        Find<Action<TextWriter, List<(string, object)>>>(nameof(WriteYaml))(text, map);

    /// <summary>Sets a top-level key, or removes it if the value is null.</summary>
    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static string SetYaml(string text, string key, string? value) =>
        Find<Func<string, string, string?, string>>(nameof(SetYaml))(text, key, value);

    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static void Read(KvFileFormat format, string text, EntrySink add, Action<string> warn)
    {
        var read = Find<Reader>(nameof(Read));
        read($"{format}", text, (names, kind, value, line) => add(names, (EntryKind)kind, value, line), warn);
    }

    private static T Find<T>(string name)
        where T : Delegate => (T)Entry.Value.GetMethod(name)!.CreateDelegate(typeof(T));
}
