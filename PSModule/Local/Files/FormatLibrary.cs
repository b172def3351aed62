// Loads Kv.Formats.dll and its parser libraries. Other modules may contain other versions of these libraries, so they are loaded
// in a separate context to avoid conflicts. Windows PowerShell has no such contexts, but can load several versions side by side.

using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class FormatLibrary
{
    public delegate void Writer(
        string format, TextWriter text, string separator, bool asArray, List<(string, byte[])> rows);

    private delegate void Reader(
        string format, string text, Action<string[], int, byte[]?, int> add, Action<string> warn);

    private static readonly Lazy<Type> Entry = new(() => Load().GetType("Kv.Formats.PlainFormat", true)!);

    public static Writer Write => (Writer)Entry.Value.GetMethod(nameof(Write))!.CreateDelegate(typeof(Writer));

    /// <exception cref="InvalidDataException">The message begins with the invalid line.</exception>
    public static void Read(KvFileFormat format, string text, EntrySink add, Action<string> warn)
    {
        var read = (Reader)Entry.Value.GetMethod(nameof(Read))!.CreateDelegate(typeof(Reader));
        read($"{format}", text, (names, kind, value, line) => add(names, (EntryKind)kind, value, line), warn);
    }

    private static Assembly Load()
    {
        Func<string, Assembly> load = Assembly.LoadFrom;
        if (Type.GetType("System.Runtime.Loader.AssemblyLoadContext, System.Runtime.Loader") is { } type)
        {
            var context = Activator.CreateInstance(type, "Kv.Formats", false);
            load = (Func<string, Assembly>)type.GetMethod("LoadFromAssemblyPath")!.CreateDelegate(typeof(Func<string, Assembly>), context);
        }

        // A context uses assemblies it has already loaded first, so load the libraries before Kv.Formats.dll.
        var folder = Path.GetDirectoryName(typeof(FormatLibrary).Assembly.Location)!;
        Assembly? last = null;
        foreach (var name in new[] { "Sylvan.Data.Csv", "Tomlyn", "YamlDotNet", "Kv.Formats" })
        {
            last = load(Path.Combine(folder, name + ".dll"));
        }

        return last!;
    }
}
