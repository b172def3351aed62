// Functions of the C library that .NET does not provide: reserving blocks, reliable file locks, access checks for
// directories, and details of a file such as its type, links, owner and changes.
using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Kv.Common.Platform;

internal static partial class NativeFiles
{
    private const int Interrupted = 4;
    private const int InvalidArgument = 22;
    private const int NoSpace = 28;
    private const int NotSupported = 95;
    private const int StatXBytes = 256;
    private const int WorkingDirectory = -100;
    private const int ModeAt = 28;
    private const int TypeBits = 0xF000;
    private const int Regular = 0x8000;

    /// <summary>preadv2(2) with RWF_NOWAIT. Returns false if a part of the data is not in memory or the system does not support the flag.</summary>
    public static unsafe bool TryReadCached(SafeFileHandle file, Span<byte> buffer, long offset)
    {
        const int noWait = 8;
        fixed (byte* start = buffer)
        {
            var target = new Vector { Start = start, Length = (nuint)buffer.Length };
            try
            {
                return PReadV2(file, &target, 1, offset, noWait) == buffer.Length;
            }
            catch (EntryPointNotFoundException)
            {
                // An older C library
                return false;
            }
        }
    }

    /// <summary>posix_fadvise(2) with POSIX_FADV_WILLNEED. If it fails, the later read only takes longer.</summary>
    public static void Prefetch(SafeFileHandle file, long offset, long length)
    {
        const int willNeed = 3;
        _ = PosixFAdvise(file, offset, length, willNeed);
    }

    /// <summary>posix_fallocate(3). Returns false if the file system does not support it.</summary>
    /// <exception cref="IOException">The disk is full, or another error occurred.</exception>
    public static bool TryAllocate(SafeFileHandle file, long offset, long length)
    {
        int error;
        do
        {
            error = PosixFAllocate(file, offset, length);
        }
        while (error == Interrupted);
        return IsDone(error);
    }

    /// <summary>Ensures that overwriting the file reuses its blocks and therefore needs no additional space. Btrfs writes to
    /// new blocks unless the file was marked (<c>chattr +C</c>) while empty. Other file systems have no such flag.</summary>
    /// <returns>False if overwriting uses new blocks anyway.</returns>
    public static bool TryKeepInPlace(SafeFileHandle file)
    {
        const int noCopyOnWrite = 0x0080_0000;
        var (getFlags, setFlags) = ((nuint)(0x8000_6601 | (nint.Size << 16)), (nuint)(0x4000_6602 | (nint.Size << 16)));
        long flags = 0;
        if (IOControl(file, getFlags, ref flags) != 0 || (flags & noCopyOnWrite) != 0)
        {
            return true;
        }

        flags |= noCopyOnWrite;
        return IOControl(file, setFlags, ref flags) != 0
            || IOControl(file, getFlags, ref flags) != 0
            || (flags & noCopyOnWrite) != 0;
    }

    /// <summary>fallocate(2) with FALLOC_FL_ZERO_RANGE. Returns false if the file system does not support it or would
    /// need additional space.</summary>
    /// <exception cref="IOException">Another error occurred.</exception>
    public static bool TryClear(SafeFileHandle file, long offset, long length)
    {
        const int zeroRange = 0x10;
        int error;
        do
        {
            error = FAllocate(file, zeroRange, offset, length) == 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == Interrupted);
        return error != NoSpace && IsDone(error);
    }

    /// <summary>flock(2). Locks a file for this process until it is closed.</summary>
    /// <exception cref="IOException">Another process holds the lock, or the file system does not support locks.</exception>
    public static void Lock(SafeFileHandle file)
    {
        const int exclusiveAtOnce = 2 | 4;
        while (FLock(file, exclusiveAtOnce) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                throw Failure(error);
            }
        }
    }

    /// <summary>Returns whether this process's user owns a file or directory. Only supported on Linux; elsewhere
    /// returns true and leaves permission checks to the system.</summary>
    public static bool IsOwned(string path)
    {
        const uint owner = 8;
        const int ownerAt = 20;
        return !OperatingSystem.IsLinux() || ReadStatus(path, owner, ownerAt) == GetEffectiveUser();
    }

    /// <summary>Returns why this process cannot read and write in a directory; null if it can. Always returns null on
    /// Windows.</summary>
    public static string? FindHindrance(string directory)
    {
        const int readWriteEnter = 4 | 2 | 1;
        return OperatingSystem.IsWindows() || Access(directory, readWriteEnter) == 0
            ? null
            : Failure(Marshal.GetLastPInvokeError()).Message;
    }

    /// <summary>Copies the owner and group of another file or directory, so that a node can use files that root
    /// created in its directory. Does nothing on systems other than Linux.</summary>
    /// <returns>False if this process lacks the permission.</returns>
    public static bool TryTakeOwner(string path, string like)
    {
        const uint user = 8;
        const uint group = 16;
        const int userAt = 20;
        const int groupAt = 24;
        if (!OperatingSystem.IsLinux())
        {
            return true;
        }

        var (owner, ownerGroup) = (ReadStatus(like, user, userAt), ReadStatus(like, group, groupAt));
        return (ReadStatus(path, user, userAt), ReadStatus(path, group, groupAt)) == (owner, ownerGroup)
            || ChangeOwner(path, (uint)owner, (uint)ownerGroup) == 0;
    }

    /// <summary>Returns whether a path refers to a regular file instead of a directory, pipe or device. Systems other than Linux
    /// recognize pipes and devices only by their location.</summary>
    public static bool IsRegular(string path)
    {
        const uint type = 1;
        return OperatingSystem.IsLinux()
            ? (ReadStatus(path, type, ModeAt) & TypeBits) == Regular
            : !Path.GetFullPath(path).StartsWith(OperatingSystem.IsWindows() ? @"\\.\" : "/dev/", StringComparison.Ordinal) && !Directory.Exists(path);
    }

    /// <summary>Returns a text that changes when the file at a path is written or replaced, including through
    /// symbolic links in the path. Empty if there is no regular file.</summary>
    public static string ReadVersion(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            var file = new FileInfo(PrivateFiles.Follow(path));
            return file.Exists ? $"{file.LastWriteTimeUtc.Ticks}.{file.Length}" : "";
        }

        // The inode and size are adjacent, and so are the modification times and the device.
        const uint basics = 0x7FF;
        var (inode, changes) = (32..48, 96..144);
        Span<byte> answer = stackalloc byte[StatXBytes];
        return StatX(WorkingDirectory, path, 0, basics, ref MemoryMarshal.GetReference(answer)) == 0
            && (BitConverter.ToUInt16(answer[ModeAt..]) & TypeBits) == Regular
                ? Convert.ToHexString(answer[inode]) + Convert.ToHexString(answer[changes])
                : "";
    }

    /// <summary>Returns the device and inode of a path, or zeros if it does not exist. Null means unknown:
    /// after any other error, and on systems other than Linux.</summary>
    public static (ulong Device, ulong Inode)? Identify(string path)
    {
        const uint inode = 0x100;
        const int inodeAt = 32;
        const int deviceAt = 136;
        const int noSuchFile = 2;
        Span<byte> answer = stackalloc byte[StatXBytes];
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        return StatX(WorkingDirectory, path, 0, inode, ref MemoryMarshal.GetReference(answer)) == 0
            ? (BitConverter.ToUInt64(answer[deviceAt..]), BitConverter.ToUInt64(answer[inodeAt..]))
            : Marshal.GetLastPInvokeError() == noSuchFile ? (0, 0) : null;
    }

    /// <summary>Returns the number of hard links to a file; -1 if unknown.</summary>
    public static long CountNames(SafeFileHandle file)
    {
        const int theFileItself = 0x1000;
        const uint names = 4;
        const int namesAt = 16;
        Span<byte> answer = stackalloc byte[StatXBytes];
        return StatX(file, "", theFileItself, names, ref MemoryMarshal.GetReference(answer)) == 0
            ? BitConverter.ToUInt32(answer[namesAt..])
            : -1;
    }

    /// <summary>Returns one statx(2) field of a path, following links; -1 if it is unavailable.</summary>
    private static long ReadStatus(string path, uint field, int fieldAt)
    {
        Span<byte> answer = stackalloc byte[StatXBytes];
        return StatX(WorkingDirectory, path, 0, field, ref MemoryMarshal.GetReference(answer)) == 0
            ? BitConverter.ToUInt32(answer[fieldAt..])
            : -1;
    }

    /// <summary>Converts an error number to an exception.</summary>
    public static IOException Failure(int error) => new(new Win32Exception(error).Message, error);

    private static bool IsDone(int error) => error switch
    {
        0 => true,
        InvalidArgument or NotSupported => false,
        _ => throw Failure(error),
    };

    [LibraryImport("libc", EntryPoint = "preadv2")]
    private static unsafe partial nint PReadV2(SafeFileHandle file, Vector* vectors, int count, long offset, int flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int PosixFAdvise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "posix_fallocate")]
    private static partial int PosixFAllocate(SafeFileHandle file, long offset, long length);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int FAllocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int FLock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "chown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetEffectiveUser();

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int IOControl(SafeFileHandle file, nuint request, ref long argument);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(SafeFileHandle file, string path, int flags, uint mask, ref byte answer);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(int directory, string path, int flags, uint mask, ref byte answer);

    /// <summary>struct iovec.</summary>
    private unsafe struct Vector
    {
        public byte* Start;
        public nuint Length;
    }
}
