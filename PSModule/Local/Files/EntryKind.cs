// Kv.Formats.dll also compiles this file.

namespace Kv.PowerShell.Local;

internal enum EntryKind
{
    Value,
    Null,
    Map,
    List,

    /// <summary>A file or subfolder that the import of a folder skips, or a secret that a sync
    /// excludes.</summary>
    Skipped,

    /// <summary>A YAML name without a value. It is a null, but looks like a map without entries.</summary>
    Blank,

    /// <summary>A YAML value in quotes, or in another form that leaves no doubt where its text
    /// ends.</summary>
    QuotedValue,
}

/// <summary>Receives an entry of a file.</summary>
/// <param name="names">The names of the enclosing maps and list items, and the entry's own name.</param>
/// <param name="kind">The kind of the entry.</param>
/// <param name="value">The bytes of a value; null for other kinds.</param>
/// <param name="line">The line of the name; 0 in a folder.</param>
internal delegate void EntrySink(string[] names, EntryKind kind, byte[]? value, int line);
