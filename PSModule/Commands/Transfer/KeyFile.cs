// A file with keys in any format. It can be read several times: first to check it, then to write its keys. This way a damaged
// file writes nothing, and a large one does not need to fit in memory.

using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

internal sealed class KeyFile
{
    private readonly string _path;
    private readonly string _separator;

    private KeyFile(string path, KvFileFormat format, string separator)
    {
        _path = path;
        Format = format;
        _separator = separator;
    }

    public KvFileFormat Format { get; }

    /// <summary>The revision of the keys, if the file contains it and reading has begun; otherwise 0.</summary>
    public long Revision { get; private set; }

    /// <summary>Determines the format of a file: the specified one, otherwise by its first line or its extension.</summary>
    public static KeyFile Find(string path, KvFileFormat? format, string separator) =>
        new(path, format ?? (Directory.Exists(path) ? KvFileFormat.Folder : ExportFile.IsOne(path) ? KvFileFormat.Exact : FormatOf(path)), separator);

    /// <summary>The format of a file extension.</summary>
    public static KvFileFormat FormatOf(string path)
    {
        var name = Path.GetFileName(path);
        return Path.GetExtension(name).ToUpperInvariant() switch
        {
            "" when name.Length == 0 => KvFileFormat.Folder,
            ".JSON" or ".JSONC" => KvFileFormat.Json,
            ".YAML" or ".YML" => KvFileFormat.Yaml,
            ".TOML" => KvFileFormat.Toml,
            ".CSV" => KvFileFormat.Csv,
            ".ENV" => KvFileFormat.Env,
            _ when name.StartsWith(".env.", StringComparison.OrdinalIgnoreCase) => KvFileFormat.Env,
            _ => KvFileFormat.Exact,
        };
    }

    /// <summary>Reads all keys.</summary>
    /// <param name="warn">Called with the file and line of everything that is ambiguous or skipped.</param>
    /// <exception cref="KvValueException">The file is damaged or contains a duplicate key.</exception>
    public IEnumerable<KeyValue> Read(Action<string> warn)
    {
        var hasWarned = false;
        foreach (var row in ReadFormat(warn))
        {
            if (!hasWarned && LockKeys.LooksLikeClaim(row))
            {
                hasWarned = true;
                warn($"{_path}: '{Printable.Line(KvText.Decode(row.Key))}' looks like the key of a lock. "
                    + "Kv's clients ignore such keys, but etcd's clients wait until you remove them.");
            }

            yield return row;
        }
    }

    private IEnumerable<KeyValue> ReadFormat(Action<string> warn) => Format switch
    {
        KvFileFormat.Exact => ReadExact(),
        KvFileFormat.Folder => ReadPlain(_ => KeyFolder.Read(_path, _separator, warn), warn),
        _ => ReadText(warn),
    };

    private IEnumerable<KeyValue> ReadExact()
    {
        using var text = new StreamReader(_path);
        Revision = ExportFile.ReadHeader(text, _path);
        foreach (var row in ExportFile.ReadRows(text, _path))
        {
            yield return row;
        }
    }

    private IEnumerable<KeyValue> ReadText(Action<string> warn)
    {
        TextFile.Check(_path);
        var isAppSettings = Format == KvFileFormat.Json && Path.GetFileName(_path).StartsWith("appsettings", StringComparison.OrdinalIgnoreCase);
        var format = isAppSettings ? "AppSettings" : Format.ToString();
        foreach (var row in ReadPlain(seen => Located(FormatLibrary.Read(format, () => TextFile.Open(_path), _separator, what => warn($"{_path}, {what}."), seen.Has)), warn))
        {
            yield return row;
        }
    }

    private IEnumerable<(string Key, byte[]? Value, string Path, int Line)> Located(IEnumerable<(string Key, byte[]? Value, int Line)> rows)
    {
        using var row = rows.GetEnumerator();
        while (MoveNext(row))
        {
            yield return (row.Current.Key, row.Current.Value, _path, row.Current.Line);
        }
    }

    private bool MoveNext(System.Collections.IEnumerator rows)
    {
        try
        {
            return rows.MoveNext();
        }
        catch (InvalidDataException exception)
        {
            throw Invalid($"{_path}, {exception.Message}.");
        }
    }

    /// <summary>Returns the keys, reports duplicates as errors and warns about ambiguous ones.</summary>
    private IEnumerable<KeyValue> ReadPlain(
        Func<SeenKeys, IEnumerable<(string Key, byte[]? Value, string Path, int Line)>> read, Action<string> warn)
    {
        using var seen = new SeenKeys(_separator);
        foreach (var (key, value, path, line) in read(seen))
        {
            var place = line > 0 ? FormattableString.Invariant($"{path}, line {line}") : path;
            if (value is null)
            {
                seen.AddFoldersOf(key + _separator);
                warn($"{place}: skipped '{key}': an empty map or list cannot be stored as a key.");
                continue;
            }

            if (!seen.TryAdd(key, line, out var earlier))
            {
                throw Invalid(FormattableString.Invariant($"{place}: duplicate key '{key}'{(earlier > 0 ? $", first in line {earlier}" : string.Empty)}."));
            }

            if (key.Length == 0)
            {
                warn($"{place}: the name is empty, so the key is -Prefix itself.");
            }

            if (seen.AddFoldersOf(key) is { } both)
            {
                warn($"{place}: '{both}' is both a key and a folder.");
            }

            yield return new KeyValue { Key = KvText.Encode(key), Value = value };
        }
    }

    private static KvValueException Invalid(string message) => new(KvErrorId.ExportInvalid, ErrorCategory.InvalidData, message);
}
