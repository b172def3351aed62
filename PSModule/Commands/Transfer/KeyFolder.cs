// A folder with one file per key. Editors end a text file with a line break that is not part of the value, so one is added when
// writing and removed when reading. Files that are not text contain the exact bytes of the value.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using Kv.Common.Platform;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using static Kv.PowerShell.Local.FileLinks;

namespace Kv.PowerShell.Commands;

internal static class KeyFolder
{
    private static readonly UTF8Encoding Utf8 = new(false, true);

    /// <summary>Reads the files in a folder and its subfolders, sorted by name.</summary>
    /// <exception cref="KvValueException">The folder contains a link, which might lead anywhere, or a pipe,
    /// which might never end.</exception>
    public static void Read(DirectoryInfo folder, string[] parent, EntrySink add, Action<string> warn)
    {
        foreach (var entry in folder.GetFileSystemInfos().OrderBy(static e => e.Name, StringComparer.Ordinal))
        {
            string[] names = [.. parent, entry.Name];
            if (IsSkipped(entry))
            {
                warn($"{entry.FullName}: skipped, because its name begins with a dot.");
                add(names, EntryKind.Skipped, null, 0);
            }
            else if (IsLink(entry))
            {
                throw KeyFile.Invalid($"{entry.FullName}: links are not supported.");
            }
            else if (entry is DirectoryInfo inner)
            {
                Read(inner, names, add, warn);
            }
            else if (entry is FileInfo { Length: 0 }
                && FilePermissions.Of(entry.FullName) is UnixPermissions { IsRegularFile: false })
            {
                throw KeyFile.Invalid($"{entry.FullName}: pipes, sockets and devices are not supported.");
            }
            else
            {
                var content = FileLimits.ReadFile(entry.FullName, KvFileFormat.Folder);
                add(names, EntryKind.Value, ToValue(content), 0);
            }
        }
    }

    /// <summary>Writes each key to its own file. The folder must be new or empty, unless it may be replaced.</summary>
    /// <returns>The number of keys.</returns>
    /// <exception cref="KvValueException">A key cannot be a file name, or writing failed.</exception>
    public static long Write(
        string folder,
        string separator,
        bool mayReplace,
        bool mayDelete,
        IEnumerable<(string Key, byte[] Value)> rows,
        Action<string> warn,
        bool isPrivate)
    {
        // FileOf refuses a path that the system would change, so a short name such as ADMINI~1 is expanded
        // first.
        folder = Path.GetFullPath(folder);
        folder = folder.TrimEnd(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar);
        if (!mayReplace && Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw new IOException($"The folder '{folder}' is not empty. Use -Force to overwrite its files with the keys of the same names.");
        }

        // The files of an interrupted export must not become part of this one.
        var part = $"{folder}.{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}.part";
        var names = new FolderNames(warn);
        try
        {
            Directory.CreateDirectory(part);
            var count = rows.Aggregate(0L, (count, row) =>
            {
                WriteFile(FileOf(part, row.Key, separator, names), row.Key, row.Value);
                return count + 1;
            });
            FolderNames.CheckMerge(new DirectoryInfo(part), folder);
            var stale = Directory.Exists(folder) ? Stale(new DirectoryInfo(folder), part).ToList() : [];
            if (!mayDelete && stale.Find(static entry => entry is FileInfo || IsLink(entry)) is { } first)
            {
                throw new IOException(
                    $"'{first.FullName}' matches no exported key, so the next import would add it as a key. "
                    + "To remove all such files, add -Delete.");
            }

            ReplaceExisting(new DirectoryInfo(part), folder, isPrivate);
            stale.ForEach(Remove);
            Sync(part);
            Place(new DirectoryInfo(part), folder);
            return count;
        }
        finally
        {
            if (Directory.Exists(part))
            {
                Directory.Delete(part, true);
            }
        }
    }

    internal static byte[] ToFile(byte[] value)
    {
        if (TextFile.TryDecode(value) is null)
        {
            return value;
        }

        // Reading removes one byte order mark, so a value that begins with one needs a second.
        var mark = TextFile.Strict.GetPreamble();
        var end = value.LastOrDefault() == '\r' ? "\r\n" : "\n";
        return [.. value.Take(mark.Length).SequenceEqual(mark) ? mark : [], .. value, .. Utf8.GetBytes(end)];
    }

    internal static byte[] ToValue(byte[] file)
    {
        if (TextFile.TryDecode(file) is not { } text)
        {
            return file;
        }

        var end = text.EndsWith("\r\n", StringComparison.Ordinal) ? 2 : text.EndsWith("\n", StringComparison.Ordinal) ? 1 : 0;
        return Utf8.GetBytes(text.Substring(0, text.Length - end));
    }

    private static bool IsSkipped(FileSystemInfo entry) => entry.Name[0] == '.';

    /// <summary>The entries of a folder that the export lacks, each subfolder after its content.</summary>
    private static IEnumerable<FileSystemInfo> Stale(DirectoryInfo folder, string export)
    {
        foreach (var entry in folder.EnumerateFileSystemInfos().Where(static entry => !IsSkipped(entry)))
        {
            var exported = Path.Combine(export, entry.Name);
            var content = entry is DirectoryInfo inner && !IsLink(inner) ? Stale(inner, exported) : [];
            var isExported = entry is DirectoryInfo ? Directory.Exists(exported) : File.Exists(exported);
            foreach (var stale in isExported ? content : content.Append(entry))
            {
                yield return stale;
            }
        }
    }

    /// <summary>Keeps a subfolder that still has a skipped file, such as .gitkeep.</summary>
    private static void Remove(FileSystemInfo entry)
    {
        if (entry is not DirectoryInfo folder || IsLink(folder) || !folder.EnumerateFileSystemInfos().Any())
        {
            entry.Delete();
            DiskSync.Name(entry.FullName);
        }
    }

    private static string FileOf(string folder, string key, string separator, FolderNames names)
    {
        var path = folder;
        foreach (var name in key.Split([separator], StringSplitOptions.None))
        {
            path = Path.Combine(path, name);

            // Windows changes some names: it removes trailing dots and spaces, and NUL is a device.
            if (name.Length == 0 || name[0] == '.' || name.IndexOfAny(Path.GetInvalidFileNameChars()) >= 0 || Path.GetFullPath(path) != path)
            {
                throw Unfit($"The key '{key}' cannot be exported: '{name}' is not a valid file name.");
            }

            names.Add(path, key);
            if (File.Exists(path))
            {
                throw Unfit($"The key '{key}' conflicts with another key: a file and a folder cannot have the same name.");
            }
        }

        return !Directory.Exists(path) ? path : throw Unfit($"The key '{key}' has the same name as a folder of other keys.");
    }

    private static void WriteFile(string path, string key, byte[] value)
    {
        var file = ToFile(value);
        if (!ToValue(file).SequenceEqual(value))
        {
            throw Unfit($"The value of '{key}' begins with a byte order mark and would be read back differently.");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFile.CreatePrivate(path);
        File.WriteAllBytes(path, file);
    }

    /// <summary>Replaces the files that exist in the folder, and removes them from the export. Replaces none
    /// if the owner of one cannot be kept.</summary>
    private static void ReplaceExisting(DirectoryInfo export, string folder, bool isPrivate)
    {
        List<(string Part, string Path)> replacements = [];
        try
        {
            foreach (var (file, path) in Existing(export, folder))
            {
                // Only in the same folder do the same permissions admit the same users. No key has a name
                // that begins with a dot.
                var part = Path.Combine(Path.GetDirectoryName(path)!, $".{Path.GetRandomFileName()}.part");
                replacements.Add((part, path));
                var content = File.ReadAllBytes(file.FullName);
                AtomicFile.Prepare(part, path, () => File.WriteAllBytes(part, content), isPrivate);
                file.Delete();
            }

            replacements.ForEach(static one => File.Replace(one.Part, one.Path, null));
            foreach (var neighbors in replacements.GroupBy(static one => Path.GetDirectoryName(one.Path)))
            {
                DiskSync.Name(neighbors.First().Path);
            }
        }
        finally
        {
            replacements.ForEach(static one => File.Delete(one.Part));
        }
    }

    /// <summary>The files of the export whose destinations exist. A link has no permissions to keep, so it
    /// counts as a new file.</summary>
    private static IEnumerable<(FileInfo File, string Path)> Existing(DirectoryInfo export, string folder) =>
        !Directory.Exists(folder) ? [] : export.GetFiles()
            .Select(file => (File: file, Path: Path.Combine(folder, file.Name)))
            .Where(static one => File.Exists(one.Path))
            .Where(static one => !IsLink(new FileInfo(one.Path)))
            .Concat(export.GetDirectories().SelectMany(sub => Existing(sub, Path.Combine(folder, sub.Name))));

    /// <summary>Makes everything in a folder durable. Syncing one name also syncs the others next to it.</summary>
    private static void Sync(string folder)
    {
        Array.ForEach(Directory.GetFiles(folder), DiskSync.File);
        Array.ForEach(Directory.GetDirectories(folder), Sync);
        if (Directory.EnumerateFileSystemEntries(folder).FirstOrDefault() is { } entry)
        {
            DiskSync.Name(entry);
        }
    }

    /// <summary>Moves a folder to its destination, or merges its files into an existing folder.</summary>
    private static void Place(DirectoryInfo part, string folder)
    {
        if (!Directory.Exists(folder))
        {
            part.MoveTo(folder);
            DiskSync.Name(folder);
            return;
        }

        string? place = null;
        foreach (var file in part.EnumerateFiles())
        {
            place = Path.Combine(folder, file.Name);
            File.Delete(place);
            file.MoveTo(place);
        }

        if (place is not null)
        {
            DiskSync.Name(place);
        }

        foreach (var inner in part.EnumerateDirectories())
        {
            Place(inner, Path.Combine(folder, inner.Name));
        }
    }

    internal static KvValueException Unfit(string message) => new(KvErrorId.FormatUnfit, ErrorCategory.InvalidData, message);
}
