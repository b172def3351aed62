// Finds keys that would share a file or folder in an export. File systems differ in whether they ignore case or the composition of
// accents, so these checks query the file system instead of comparing names.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace Kv.PowerShell.Commands;

/// <param name="warn">Called for names that only some file systems can distinguish.</param>
internal sealed class FolderNames(Action<string> warn)
{
    private readonly HashSet<string> _exact = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _keys = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Checks that moving the export into a folder reaches no file or folder with a different spelling.</summary>
    /// <exception cref="Errors.KvValueException">It would.</exception>
    public static void CheckMerge(DirectoryInfo export, string folder)
    {
        if (!Directory.Exists(folder))
        {
            return;
        }

        HashSet<string> names = [.. new DirectoryInfo(folder).EnumerateFileSystemInfos().Select(static entry => entry.Name)];
        foreach (var entry in export.EnumerateFileSystemInfos())
        {
            var path = Path.Combine(folder, entry.Name);
            if (!names.Contains(entry.Name) && Exists(path))
            {
                throw KeyFolder.Unfit($"'{path}' exists with a spelling that this file system cannot distinguish. Rename or remove it.");
            }

            if (entry is DirectoryInfo inner)
            {
                CheckMerge(inner, path);
            }
        }
    }

    /// <summary>Registers a file or folder of a key before it is created.</summary>
    /// <exception cref="Errors.KvValueException">Another key has created it with a different spelling.</exception>
    public void Add(string path, string key)
    {
        if (!_exact.Add(path))
        {
            return;
        }

        _keys.TryGetValue(path, out var other);
        if (Exists(path))
        {
            throw KeyFolder.Unfit(
                $"The key '{key}' conflicts with {(other is null ? "another key" : $"'{other}'")}: this file system cannot distinguish "
                + $"their spellings of '{Path.GetFileName(path)}'. Export to a file instead.");
        }

        if (other is not null)
        {
            warn($"The key '{key}' conflicts with '{other}' on Windows and macOS, which ignore the case of '{Path.GetFileName(path)}'.");
        }

        _keys[path] = key;
    }

    private static bool Exists(string path) => File.Exists(path) || Directory.Exists(path);
}
