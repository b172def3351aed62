using Kv.Common.Platform;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Upgrades;

namespace Kv.Node.Storage;

/// <summary>Reads, finds and writes the files with data keys for a restore. A restore often follows damage,
/// so it uses the intact lines of a damaged file.</summary>
internal static class DataKeyFiles
{
    /// <summary>The maximum number of entries that a search examines in one directory.</summary>
    private const int EntriesMax = 10_000;

    /// <param name="problem">Names the first line that is not a key; null if there is none.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static List<byte[]> Read(string path, out string? problem)
    {
        using var reader = new StreamReader(path);
        var text = new char[DataKeyRing.FileBytesMax];
        return DataKeyText.ParseIntact(new string(text, 0, reader.ReadBlock(text)), out problem);
    }

    /// <summary>Returns the intact keys in a data directory; none if it has no readable file.</summary>
    public static List<byte[]> ReadOwn(NodeOptions options)
    {
        var path = DataDirectory.DataKeys(options);
        try
        {
            // Reading a pipe might never end.
            return File.Exists(path) && NativeFiles.IsRegular(path) ? Read(path, out _) : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Returns the keys of the data directories that a restore into this one may replace: the
    /// directory itself, those inside of it, and those next to it.</summary>
    public static IEnumerable<(string Path, List<byte[]> Keys)> FindNear(string dataDirectory)
    {
        var own = Path.TrimEndingDirectorySeparator(Path.GetFullPath(dataDirectory));
        return DirectoriesIn(own).Concat(DirectoriesIn(Path.GetDirectoryName(own))).Prepend(own)
            .Select(directory => new NodeOptions { DataDir = directory })
            .Select(options => (DataDirectory.DataKeys(options), ReadOwn(options)));
    }

    /// <summary>Gives a data directory the keys for a state, and the format for its secrets. A damaged file
    /// is kept under another name.</summary>
    public static void Store(IDisk disk, NodeOptions options, StoreState state, IEnumerable<byte[]> keys)
    {
        if (!state.Secrets.IsEnabled)
        {
            return;
        }

        new DataFormat(disk, options).RaiseTo(DataFormat.WithSecrets);
        if (IsDamaged(disk, options))
        {
            var path = DataDirectory.DataKeys(options);
            disk.Rename(path, path + ".damaged");
            disk.SyncDirectory(DataDirectory.Own(options));
        }

        new DataKeyRing(disk, options).Add(keys);
    }

    /// <summary>Returns true if a node would refuse the file in its data directory.</summary>
    public static bool IsDamaged(IDisk disk, NodeOptions options)
    {
        try
        {
            _ = new DataKeyRing(disk, options);
            return false;
        }
        catch (DamagedDataKeysException)
        {
            return true;
        }
    }

    private static string[] DirectoriesIn(string? directory)
    {
        try
        {
            return directory is null ? [] : [.. Directory.EnumerateDirectories(directory).Take(EntriesMax)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
