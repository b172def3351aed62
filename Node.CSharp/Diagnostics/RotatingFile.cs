using System.Globalization;
using System.IO.Compression;
using Kv.Common.Platform;
using Kv.Node.Options;

namespace Kv.Node.Diagnostics;

/// <summary>A log file that is rotated when it is full. As in etcd, it is renamed with the time in its name, and older files are
/// compressed and removed according to <see cref="LogRotation"/>. If the path is a symbolic link, its target is rotated and the
/// link remains.</summary>
internal sealed class RotatingFile : WriteOnlyStream
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss.fff";

    public const string Compressed = ".gz";

    private readonly string _path;
    private readonly string _stem;
    private readonly string _extension;
    private readonly LogRotation _rotation;
    private readonly TimeProvider _clock;
    private readonly Lock _removing = new();
    private readonly bool _isRegular;
    private FileStream _file;

    /// <exception cref="IOException">The file is not writable.</exception>
    public RotatingFile(string path, LogRotation rotation, TimeProvider clock)
    {
        (_rotation, _clock) = (rotation, clock);
        _file = FileInUse.Retry(() => Open(path));
        _path = Path.GetFullPath(PrivateFiles.Follow(path));
        _isRegular = NativeFiles.IsRegular(path);
        _extension = Path.GetExtension(_path);
        _stem = _path[..^_extension.Length] + "-";
    }

    /// <summary>The path of the current file.</summary>
    public string Current => _path;

    /// <summary>Opens a file for appending. Other processes may also read, move and append to it. A new file is private, because
    /// it can contain keys. After a rotation, the new file gets the mode of the old one, so that operators have to grant access
    /// only once.</summary>
    /// <exception cref="IOException">The file is not writable.</exception>
    private static FileStream Open(string path, UnixFileMode permissions = PrivateFiles.FilePermissions) =>
        PrivateFiles.Open(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, permissions);

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        // A pipe has no length, and a device keeps no data.
        if (!_isRegular)
        {
            _file.Write(buffer);
            return;
        }

        if (MayHaveBeenMoved())
        {
            Reopen();
        }

        if (_file.Position > 0 && _file.Position + buffer.Length > _rotation.BytesMax)
        {
            Rotate();
        }

        var end = _file.Position;
        try
        {
            _file.Write(buffer);
        }
        catch (IOException)
        {
            // A full disk may have taken a part, which a repeated write would duplicate.
            _file.SetLength(end);
            throw;
        }
    }

    /// <summary>Compresses and removes older files.</summary>
    public void RemoveOldFiles()
    {
        lock (_removing)
        {
            var now = Now();
            // A file and its compressed copy count as one.
            var times = new HashSet<DateTime>();
            foreach (var (file, time) in OlderFiles())
            {
                times.Add(time);
                try
                {
                    if ((_rotation.MaxBackups > 0 && times.Count > _rotation.MaxBackups)
                        || (_rotation.MaxAge > 0 && now - time > TimeSpan.FromDays(_rotation.MaxAge)))
                    {
                        File.Delete(file);
                    }
                    else if (_rotation.IsCompressed && !file.EndsWith(Compressed, StringComparison.Ordinal))
                    {
                        Compress(file);
                    }
                }
                catch (IOException problem) when (FileInUse.Caused(problem))
                {
                    // The next rotation tries again.
                }
            }
        }
    }

    /// <summary>Returns the rotated files, newest first. Files with other names are ignored.</summary>
    public (string File, DateTime Time)[] OlderFiles() =>
    [
        .. Directory.GetFiles(Path.GetDirectoryName(_path)!)
            .Where(file => file.StartsWith(_stem, StringComparison.Ordinal))
            .Select(file => (File: file, Time: TimeOf(file)))
            .Where(older => older.Time is not null)
            .Select(older => (older.File, older.Time!.Value))
            .OrderByDescending(older => older.Value),
    ];

    protected override void Dispose(bool disposing)
    {
        _file.Dispose();
        base.Dispose(disposing);
    }

    private static void Compress(string file)
    {
        using (var source = File.OpenRead(file))
        using (var packed = PrivateFiles.Open(
            file + Compressed, FileMode.Create, FileAccess.Write, FileShare.None, PermissionsOf(source)))
        using (var target = new GZipStream(packed, CompressionLevel.Optimal))
        {
            source.CopyTo(target);
        }

        DiskSync.File(file + Compressed);
        DiskSync.Name(file + Compressed);
        File.Delete(file);
    }

    private static UnixFileMode PermissionsOf(FileStream file) =>
        OperatingSystem.IsWindows() ? PrivateFiles.FilePermissions : File.GetUnixFileMode(file.SafeFileHandle);

    /// <summary>True if another program, such as logrotate, may have deleted, renamed or truncated the file.
    /// An empty file cannot be told from its replacement.</summary>
    private bool MayHaveBeenMoved() =>
        _file.Position == 0
        || new FileInfo(_path) is not { Exists: true } named
        || named.Length != _file.Position;

    private void Rotate()
    {
        try
        {
            // The file is missing if someone deleted it, or if it could not be reopened after the last rotation.
            if (File.Exists(_path))
            {
                File.Move(_path, _stem + Now().ToString(TimeFormat, CultureInfo.InvariantCulture) + _extension);
            }

            Reopen();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The file continues to grow; the next message tries again.
            return;
        }

        // Run this in the background, so that the caller does not wait.
        _ = Task.Run(RemoveOldFiles);
    }

    private void Reopen()
    {
        var next = Open(_path, PermissionsOf(_file));
        _file.Dispose();
        _file = next;
    }

    private DateTime? TimeOf(string file)
    {
        var name = file.EndsWith(Compressed, StringComparison.Ordinal) ? file[..^Compressed.Length] : file;
        return name.EndsWith(_extension, StringComparison.Ordinal) && name.Length >= _stem.Length + _extension.Length
            && DateTime.TryParseExact(
                name[_stem.Length..^_extension.Length], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
                ? time
                : null;
    }

    private DateTime Now() => (_rotation.IsLocalTime ? _clock.GetLocalNow() : _clock.GetUtcNow()).DateTime;
}
