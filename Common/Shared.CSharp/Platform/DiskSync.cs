// kvctl and the PowerShell module also compile this file, so it is limited to .NET Standard 2.0.
using System;
using System.ComponentModel;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Kv.Common.Platform;

/// <summary>Makes files and their names durable, or throws an <see cref="IOException"/>. On Unix, .NET's own methods ignore a
/// failed sync, and none of them syncs a directory.</summary>
internal static class DiskSync
{
    private const int Interrupted = 4;
    private const int AccessDenied = 13;

    private static readonly bool IsWindows = RuntimeInformation.IsOSPlatform(OSPlatform.Windows);
    private static readonly bool IsLinux = RuntimeInformation.IsOSPlatform(OSPlatform.Linux);
    private static readonly bool IsMacOS = RuntimeInformation.IsOSPlatform(OSPlatform.OSX);
    private static readonly SyncFunction SyncAll = IsLinux ? Find("fsync") : FSync;
    private static readonly SyncFunction SyncData = IsLinux ? Find("fdatasync") : FSync;

    [UnmanagedFunctionPointer(CallingConvention.Cdecl, SetLastError = true)]
    private delegate int SyncFunction(SafeFileHandle file);

    /// <summary>Syncs the content and length of a file.</summary>
    public static void File(SafeFileHandle file) => Check(Sync(file, isDirectory: false));

    /// <inheritdoc cref="File(SafeFileHandle)"/>
    public static void File(FileStream file)
    {
        file.Flush();
        Check(Sync(file.SafeFileHandle, isDirectory: false), file.Name);
    }

    /// <inheritdoc cref="File(SafeFileHandle)"/>
    public static void File(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        File(file);
    }

    /// <summary>Syncs the names in a directory with a member's data. On Unix, its file system must support that.</summary>
    public static void Directory(string path)
    {
        var error = SyncDirectory(Path.GetFullPath(path));
        if (!(IsWindows && IsUnavailable(error)))
        {
            Check(error);
        }
    }

    /// <summary>Syncs the name of a file or directory that was created or renamed. Accepts places where no program can do that:
    /// some network shares, and directories that the user may write but not read.</summary>
    public static void Name(string path)
    {
        var parent = Path.GetDirectoryName(Path.GetFullPath(path).TrimEnd(Path.DirectorySeparatorChar))!;
        var error = SyncDirectory(parent);
        if (!IsUnavailable(error))
        {
            Check(error, parent);
        }
    }

    private static int SyncDirectory(string fullPath)
    {
        const int readOnly = 0;
        const uint write = 0x4000_0000;
        const uint backupSemantics = 0x0200_0000;
        var handle = IsWindows
            ? CreateFile(WithoutLengthLimit(fullPath), write, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, backupSemantics, 0)
            : Open(Encoding.UTF8.GetBytes(fullPath + "\0"), readOnly);
        if (handle == -1)
        {
            return Marshal.GetLastWin32Error();
        }

        using var directory = new SafeFileHandle(handle, ownsHandle: true);
        return Sync(directory, isDirectory: true);
    }

    /// <summary>Returns the system's error number; 0 on success.</summary>
    private static int Sync(SafeFileHandle file, bool isDirectory)
    {
        if (IsWindows)
        {
            return FlushFileBuffers(file) != 0 ? 0 : Marshal.GetLastWin32Error();
        }

        // On macOS, only F_FULLFSYNC empties the drive's cache. Some network shares support only fsync.
        const int fullSync = 51;
        if (IsMacOS && Call(static handle => FileControl(handle, fullSync), file) is var error && !IsUnsupported(error))
        {
            return error;
        }

        return Call(isDirectory ? SyncAll : SyncData, file);
    }

    private static int Call(SyncFunction function, SafeFileHandle file)
    {
        int error;
        do
        {
            error = function(file) == -1 ? Marshal.GetLastWin32Error() : 0;
        }
        while (error == Interrupted);
        return error;
    }

    /// <summary>EINVAL, ENOTTY and ENOTSUP.</summary>
    private static bool IsUnsupported(int error) => error is 22 or 25 || error == (IsLinux ? 95 : 45);

    /// <summary>True if a directory cannot be synced although the disk works. The numbers of Windows mean invalid function, access
    /// denied, sharing violation, not supported and invalid parameter.</summary>
    private static bool IsUnavailable(int error) => IsWindows ? error is 1 or 5 or 32 or 50 or 87 : error == AccessDenied || IsUnsupported(error);

    private static string WithoutLengthLimit(string fullPath) =>
        !fullPath.StartsWith(@"\\", StringComparison.Ordinal) ? @"\\?\" + fullPath
        : fullPath[2] is '?' or '.' ? fullPath
        : @"\\?\UNC\" + fullPath.TrimStart('\\');

    private static void Check(int error, string? path = null)
    {
        if (error != 0)
        {
            // Callers recognize a full disk by the HResult, which has the same form as in .NET's exceptions.
            var reason = new Win32Exception(error).Message;
            throw new IOException(path is null ? reason : $"cannot sync {path}: {reason}", IsWindows ? unchecked((int)0x8007_0000) | error : error);
        }
    }

    /// <summary>Finds a function as a C program does. An import from libc would bypass LD_PRELOAD, which tools use to inject disk
    /// faults.</summary>
    private static SyncFunction Find(string name) => Marshal.GetDelegateForFunctionPointer<SyncFunction>(AddressOf(name));

#if NET
    private static nint AddressOf(string name) => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);
#else
    private static nint AddressOf(string name) => FindSymbol(0, Encoding.UTF8.GetBytes(name + "\0"));

    [DllImport("libdl.so.2", EntryPoint = "dlsym")]
    private static extern nint FindSymbol(nint library, byte[] name);
#endif

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int FSync(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int FileControl(SafeFileHandle file, int command);

    [DllImport("kernel32", EntryPoint = "CreateFileW", SetLastError = true, CharSet = CharSet.Unicode, ExactSpelling = true)]
    private static extern nint CreateFile(string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);

    [DllImport("kernel32", SetLastError = true)]
    private static extern int FlushFileBuffers(SafeFileHandle file);
}
