// On Unix, each name in the directory is a link such as key.pem -> ..kv-current/key.pem, and ..kv-current is
// a link to a directory with one version of all files. So one rename changes all files together. Windows has
// no links for ordinary users, but there the files change only while no program runs.

using System.Runtime.InteropServices;
using Kv.Client.Settings;

namespace Kv.Ctl.Exec;

/// <summary>A directory in which kvctl keeps the files of a program. Other files in it stay as they are. Its
/// methods throw <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</summary>
internal sealed partial class FileDirectory : IDisposable
{
    private const string OwnPrefix = "..kv-";
    private const string CurrentName = OwnPrefix + "current";
    private const string ListName = OwnPrefix + "files";

    private readonly string _path;
    private readonly UnixFileMode _mode;
    private readonly bool _isCreated;

    /// <summary>Has the names that kvctl has created, for the cleanup after it was killed. Its lock keeps a
    /// second kvctl out.</summary>
    private readonly FileStream _list;

    private HashSet<string> _names;
    private string? _staged;
    private string? _current;

    /// <param name="mode">The permissions of the files.</param>
    public FileDirectory(string path, UnixFileMode mode)
    {
        (_path, _mode, _isCreated) = (path, mode, !Directory.Exists(path));
        CreateDirectory(path);
        if (new FileInfo(At(ListName)).LinkTarget is not null)
        {
            throw new IOException($"{At(ListName)} is a link");
        }

        try
        {
            _list = new(
                At(ListName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException problem) when (File.Exists(At(ListName)))
        {
            throw new IOException($"another kvctl uses {path}; give each program its own directory", problem);
        }

        using var reader = new StreamReader(_list, leaveOpen: true);
        _names = [.. reader.ReadToEnd().Split('\n').Where(name => IsPlainPath(name) && !name.Contains('/'))];
    }

    /// <summary>Whether a name with slashes leads to a file within any directory, as it is written.</summary>
    public static bool IsPlainPath(string name)
    {
        var parts = name.Split('/');
        if (!KvText.IsText(name) || name.Any(char.IsControl)
            || name.StartsWith(OwnPrefix, StringComparison.Ordinal)
            || parts.Any(part => part.Length == 0 || part.ContainsAny(Path.GetInvalidFileNameChars())))
        {
            return false;
        }

        // The system's own rules resolve dots, and on Windows also devices and final spaces.
        var path = Path.Join([Path.GetPathRoot(AppContext.BaseDirectory), "folder", .. parts]);
        return Path.GetFullPath(path) == path;
    }

    /// <summary>Writes the next version of the files, which the program does not see yet.</summary>
    public void Stage(Dictionary<string, byte[]> files)
    {
        var tops = files.Keys.Select(name => name.Split('/')[0]);
        if (tops.FirstOrDefault(name => Path.Exists(At(name)) && !IsOwn(name)) is { } foreign)
        {
            throw new IOException($"{At(foreign)} already exists; remove it, or use another directory");
        }

        RemoveOwnEntries(CurrentName, ListName, _current);
        _staged = OwnPrefix + Path.GetRandomFileName();
        foreach (var (name, content) in files)
        {
            var path = Path.GetFullPath(Path.Join(At(_staged), name));
            CreateDirectory(Path.GetDirectoryName(path)!, At(_staged));
            using var file = PrivateFile.Create(path);
            file.Write(content);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file.SafeFileHandle, _mode);
            }
        }
    }

    /// <summary>Replaces the files with the staged ones. The previous version stays until the next is
    /// staged, because the program may be reading it.</summary>
    public void Publish()
    {
        HashSet<string> names =
            [.. new DirectoryInfo(At(_staged!)).GetFileSystemInfos().Select(one => one.Name)];
        Record([.. _names, .. names]);
        if (OperatingSystem.IsWindows())
        {
            RemoveNames(_names);
            names.ToList().ForEach(name => Directory.Move(Path.Join(At(_staged!), name), At(name)));
        }
        else
        {
            SwitchLinks(names);
            RemoveNames(_names.Except(names));
        }

        Record(names);
        _current = _staged;
    }

    public void Dispose()
    {
        using (_list)
        {
            RemoveNames(_names);
            RemoveOwnEntries(ListName);
        }

        File.Delete(At(ListName));
        if (_isCreated && !Directory.EnumerateFileSystemEntries(_path).Any())
        {
            Directory.Delete(_path);
        }
    }

    private static void Remove(string path)
    {
        if (new FileInfo(path).LinkTarget is null && Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
        else
        {
            File.Delete(path);
        }
    }

    [LibraryImport(
        "libc", EntryPoint = "rename", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Rename(string from, string to);

    private string At(string name) => Path.Join(_path, name);

    private bool IsOwn(string name) => OperatingSystem.IsWindows()
        ? _names.Contains(name)
        : new FileInfo(At(name)).LinkTarget == $"{CurrentName}/{name}";

    private void SwitchLinks(HashSet<string> names)
    {
        foreach (var name in names.Where(name => !IsOwn(name)))
        {
            File.CreateSymbolicLink(At(name), $"{CurrentName}/{name}");
        }

        // .NET cannot rename a link to a directory over another one.
        var next = Directory.CreateSymbolicLink(At($"{_staged}.link"), _staged!).FullName;
        if (Rename(next, At(CurrentName)) != 0)
        {
            throw new IOException(
                $"cannot replace {At(CurrentName)}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    private void Record(HashSet<string> names)
    {
        _names = names;
        _list.SetLength(0);
        _list.Write(KvText.Encode(string.Join('\n', names)));
    }

    private void RemoveNames(IEnumerable<string> names) =>
        names.Where(IsOwn).ToList().ForEach(name => Remove(At(name)));

    private void RemoveOwnEntries(params string?[] kept) =>
        Directory.GetFileSystemEntries(_path, OwnPrefix + "*")
            .Where(path => !kept.Contains(Path.GetFileName(path))).ToList().ForEach(Remove);

    /// <summary>Whoever may read the files may also enter their directories. An existing directory keeps its
    /// permissions.</summary>
    /// <param name="outermost">The first parent that also gets these permissions.</param>
    private void CreateDirectory(string path, string? outermost = null)
    {
        if (OperatingSystem.IsWindows() || Directory.Exists(path))
        {
            Directory.CreateDirectory(path);
            return;
        }

        if (outermost is not null && path != outermost)
        {
            CreateDirectory(Path.GetDirectoryName(path)!, outermost);
        }

        const UnixFileMode Own = PrivateFile.Mode | UnixFileMode.UserExecute;
        var readers = _mode & (UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        var created = Directory.CreateDirectory(path, Own);
        // A directory with the setgid bit passes its group on to the files.
        created.UnixFileMode |= readers | (UnixFileMode)((int)readers >> 2);
    }
}
