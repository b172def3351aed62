// Writes a file next to its destination and moves it there when it is complete. A file that is replaced keeps
// its owner and permissions.

using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Runtime.InteropServices;
using System.Text;
using Kv.Common.Platform;
using Kv.PowerShell.Errors;
using Microsoft.Win32.SafeHandles;

namespace Kv.PowerShell.Local;

internal static class AtomicFile
{
    private static readonly UTF8Encoding Utf8 = new(false);

    /// <summary>Writes a small internal file, which holds no secrets. If its owner cannot be kept, it is
    /// written like a new file.</summary>
    public static void Write(string path, string text)
    {
        var part = path + ".new";
        if (!File.Exists(path) || !TryPrepare(part, path, () => File.WriteAllText(part, text, Utf8)))
        {
            File.Delete(part);
            File.WriteAllText(part, text, Utf8);
            DiskSync.File(part);
        }

        Place(part, path);
    }

    /// <summary>Writes a file for the user. If writing fails, nothing remains of it.</summary>
    /// <param name="path">The destination.</param>
    /// <param name="mayReplace">Whether an existing file may be overwritten.</param>
    /// <param name="write">Writes to the given empty file, which no other user can read, unless that
    /// user can read the file that it replaces.</param>
    /// <param name="isPrivate">Whether only the owner of a replaced file keeps access.</param>
    /// <exception cref="KvValueException">The file exists and must not be overwritten, or writing failed.</exception>
    public static T Write<T>(string path, bool mayReplace, Func<string, T> write, bool isPrivate = false)
    {
        try
        {
            if (File.Exists(path) && !mayReplace)
            {
                throw new IOException($"The file '{path}' already exists. Use -Force to overwrite it.");
            }

            path = Follow(path);
            var part = path + ".part";
            try
            {
                T result = default!;
                Prepare(part, path, () => result = write(part), isPrivate);
                Place(part, path);
                return result;
            }
            finally
            {
                File.Delete(part);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KvValueException(KvErrorId.FileFailed, ErrorCategory.WriteError, exception.Message, exception);
        }
    }

    /// <summary>Returns the path without links; null on Windows, and if it leads to no file.</summary>
    public static string? Target(string path)
    {
        var resolved = new byte[UnixNative.PathBytes];
        return NodeProcess.IsWindows || UnixNative.Resolve(path, resolved) == IntPtr.Zero
            ? null
            : Utf8.GetString(resolved, 0, Array.IndexOf(resolved, (byte)0));
    }

    /// <summary>Resolves a link to its target, so that the target is replaced and not the link.</summary>
    /// <exception cref="IOException">The path is a device, which must not be replaced.</exception>
    public static string Follow(string path)
    {
        if (Target(path) is not { } target)
        {
            return path;
        }

        return target.StartsWith("/dev/", StringComparison.Ordinal) && !target.StartsWith("/dev/shm/", StringComparison.Ordinal)
            ? throw new IOException($"'{path}' is a device, not a file.")
            : target;
    }

    /// <summary>Writes and syncs a temporary file that is ready to be renamed. It has the owner and the
    /// permissions of its destination, or is private if the destination does not exist.</summary>
    /// <param name="part">The temporary file, in the folder of the destination.</param>
    /// <param name="path">The destination.</param>
    /// <param name="write">Writes the content to the temporary file.</param>
    /// <param name="isPrivate">Whether only the owner of the destination keeps access.</param>
    /// <exception cref="IOException">Writing failed, or the owner cannot be kept.</exception>
    public static void Prepare(string part, string path, Action write, bool isPrivate = false)
    {
        if (!TryPrepare(part, path, write, isPrivate))
        {
            throw FilePermissions.OwnerNotKept(path);
        }
    }

    /// <summary>Runs a program that replaces files by private ones, and then restores their permissions. Does
    /// not run the program if the owner of a file cannot be kept.</summary>
    /// <exception cref="IOException">The owner cannot be kept.</exception>
    public static void KeepPermissions(IEnumerable<string> paths, Action replace)
    {
        var files = paths.Where(File.Exists).Select(static p => (p, FilePermissions.Of(p))).ToList();
        foreach (var (path, _) in files)
        {
            var trial = path + ".part";
            try
            {
                Prepare(trial, path, static () => { });
            }
            finally
            {
                File.Delete(trial);
            }
        }

        replace();
        foreach (var (path, old) in files)
        {
            if (old?.TryApply(path) == false)
            {
                throw new IOException($"'{path}' was replaced, but its owner could not be restored.");
            }
        }
    }

    private static bool TryPrepare(string part, string path, Action write, bool isPrivate = false)
    {
        var old = FilePermissions.Of(path);
        if (isPrivate && old is UnixPermissions unix)
        {
            old = unix.ForOwnerOnly();
        }

        if (old is WindowsPermissions windows)
        {
            windows.Create(part);
        }
        else
        {
            CreatePrivate(part);
        }

        write();

        // Syncing opens the file for writing, which the old permissions may not allow.
        DiskSync.File(part);
        return old?.TryApply(part) ?? true;
    }

    private static void Place(string part, string path)
    {
        if (File.Exists(path))
        {
            File.Replace(part, path, null);
        }
        else
        {
            File.Move(part, path);
        }

        DiskSync.Name(path);
    }

    /// <summary>Creates a file that only its owner can open from the start: it may contain values and password hashes.</summary>
    public static void CreatePrivate(string path)
    {
        if (NodeProcess.IsWindows)
        {
            File.Create(path).Dispose();
            return;
        }

        // An existing file would keep its mode.
        File.Delete(path);
        using var file = new SafeFileHandle((IntPtr)UnixNative.Create(path, UnixNative.PrivateMode), true);
        if (file.IsInvalid)
        {
            throw new IOException($"'{path}' cannot be created: {new Win32Exception(Marshal.GetLastWin32Error()).Message}.");
        }
    }
}
