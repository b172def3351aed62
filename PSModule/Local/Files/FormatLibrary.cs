// Calls the readers and writers in Kv.Formats.dll.

using System;
using System.Collections.Generic;
using System.IO;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class FormatLibrary
{
    public delegate void Writer(
        string format, TextWriter text, string separator, bool asArray, Func<string, string> variableOf,
        List<(string, byte[], bool)> rows);

    private delegate void Reader(
        string format, string text, Action<string[], int, byte[]?, int> add, Action<string> warn);

    private delegate void YamlWriter(TextWriter text, List<(string, object)> map);

    private static readonly Lazy<Type> Entry = new(() => PrivateLibraries.Find("Kv.Formats.PlainFormat"));

    public static Writer Write => (Writer)Entry.Value.GetMethod(nameof(Write))!.CreateDelegate(typeof(Writer));

    /// <summary>Writes a document that is not a tree of keys; PlainFormat describes its parts.</summary>
    public static void WriteYaml(TextWriter text, List<(string, object)> map)
    {
        var write = (YamlWriter)Entry.Value.GetMethod(nameof(WriteYaml))!.CreateDelegate(typeof(YamlWriter));
        write(text, map);
    }

    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static void Read(KvFileFormat format, string text, EntrySink add, Action<string> warn)
    {
        var read = (Reader)Entry.Value.GetMethod(nameof(Read))!.CreateDelegate(typeof(Reader));
        read($"{format}", text, (names, kind, value, line) => add(names, (EntryKind)kind, value, line), warn);
    }
}
