// A file or folder with keys in any format.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Net;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

internal sealed class KeyFile(string path, KvFileFormat format, string separator)
{
    /// <summary>The beginning of each value that sops has encrypted.</summary>
    private static readonly byte[] SopsValue = KvText.Encode("ENC[AES256_GCM,data:");

    public string FullName => path;

    public bool IsExact => format == KvFileFormat.Exact;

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
            ".PSD1" => KvFileFormat.Psd1,
            ".CSV" => KvFileFormat.Csv,
            ".ENV" => KvFileFormat.Env,
            _ when name.StartsWith(".env.", StringComparison.OrdinalIgnoreCase) => KvFileFormat.Env,
            _ => KvFileFormat.Exact,
        };
    }

    public static KvValueException Invalid(string message) =>
        new(KvErrorId.ExportInvalid, ErrorCategory.InvalidData, message);

    /// <exception cref="KvValueException">The file is not text.</exception>
    public static string ReadText(string path, KvFileFormat format) =>
        TextFile.TryDecode(FileLimits.ReadFile(path, format)) ?? throw Invalid(
            $"{path} is not valid UTF-8, or has a zero byte. "
            + "Save it as UTF-8, or as Unicode with a byte order mark.");

    /// <summary>Reads a file in the format Exact key by key, so that it need not fit in memory.</summary>
    /// <exception cref="KvValueException">The file is damaged.</exception>
    public IEnumerable<KeyWrite> ReadExact(Action<string> warn)
    {
        var lines = BoundedInput.PerLine(File.OpenRead(path), $"A line of {path}", FileLimits.FileBytesMax);
        using var text = new StreamReader(lines);
        var file = new ExportFile(path);
        Revision = file.ReadHeader(text).Revision;
        var hasWarned = false;
        foreach (var row in file.ReadRows(text))
        {
            hasWarned = hasWarned || WarnsOfLock(new() { Key = row.Key, Value = row.Value }, warn);
            var value = row.SecretType is null ? KvValue.RequirePlain(row.Key, row.Value) : row.Value;
            yield return new(row.Key, value, row.SecretType);
        }
    }

    /// <summary>Reads all entries.</summary>
    /// <exception cref="KvValueException">The file is invalid, or exceeds a limit.</exception>
    public List<FileEntry> Read(Action<string> warn)
    {
        if (IsExact)
        {
            return [.. ReadExact(warn).Select(PlainEntry)];
        }

        var entries = Parse(warn);
        var values = entries.FindAll(static entry => entry.Value is not null);
        if (values.Find(static entry => SecretValues.IsReference(entry.Value)) is { } copy)
        {
            var place = copy.Line > 0 ? $"{path}, line {copy.Line}" : path;
            var message = $"{place}: {SecretValues.ReferenceRefusal(KvText.Encode(copy.Key))}";
            throw new KvValueException(KvErrorId.KeyIsSecret, ErrorCategory.InvalidData, message);
        }

        if (values.Find(static entry => KeyBytes.Begins(entry.Value!, SopsValue)) is { } encrypted)
        {
            throw Invalid(
                $"{path}: sops has encrypted the value of '{encrypted.Key}'. Decrypt the file with "
                + "'sops decrypt', and store the result with Import-KvKey -Secret.");
        }

        _ = values.Exists(entry => WarnsOfLock(FileEntry.Row(entry.Key, entry.Value!), warn));
        if (values.Find(static entry => entry.Key.Length == 0) is { } nameless)
        {
            warn($"{path}, line {nameless.Line}: the name is empty, so the key is -Prefix itself.");
        }

        return entries;
    }

    /// <summary>Layers, differences and plans handle values in the open.</summary>
    private FileEntry PlainEntry(KeyWrite row) => row.SecretType is null
        ? new(KvText.Decode(row.Key), EntryKind.Value, row.Value, 0)
        : throw KvValueException.Secret(
            KvText.Decode(row.Key),
            $"Pass {path} alone to Import-KvKey, or export the keys again with -ExcludeSecrets.");

    private List<FileEntry> Parse(Action<string> warn)
    {
        var entries = new FileEntries(separator, format is not (KvFileFormat.Env or KvFileFormat.Csv));
        try
        {
            if (format == KvFileFormat.Folder)
            {
                KeyFolder.Read(new DirectoryInfo(path), [], entries.Add, warn);
            }
            else
            {
                FormatLibrary.Read(
                    format, ReadText(path, format), entries.Add, what => warn($"{path}, {what}."));
            }

            return entries.Finish();
        }
        catch (InvalidDataException exception)
        {
            throw Invalid($"{path}, {exception.Message}.");
        }
    }

    private bool WarnsOfLock(KeyValue row, Action<string> warn)
    {
        var isClaim = LockKeys.LooksLikeClaim(row);
        if (isClaim)
        {
            warn($"{path}: '{Printable.Line(KvText.Decode(row.Key))}' looks like the key of a lock. "
                + "Kv's clients ignore such keys, but etcd's clients wait until you remove them.");
        }

        return isClaim;
    }
}
