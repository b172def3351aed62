using Kv.Common.Platform;
using Microsoft.Win32.SafeHandles;

namespace Kv.Node.Platform;

/// <summary>A file of the operating system. Syncs use fdatasync on Linux. Because log segments are preallocated,
/// their length does not change, and the file system need not update its own journal.</summary>
internal sealed class PhysicalFile(string path, SafeFileHandle handle, bool syncs) : IDiskFile
{
    /// <summary>Bytes of zeros per write, if the file system has no faster way to clear a range.</summary>
    private const int ClearedBytes = 1 << 20;

    /// <summary>Bytes freed per step, which takes a few milliseconds.</summary>
    private const int FreedBytes = 4 << 20;

    public string Path { get; } = path;

    public long Length => Guarded("read the length of", () => RandomAccess.GetLength(handle));

    public int Read(Span<byte> buffer, long offset)
    {
        try
        {
            var total = 0;
            while (total < buffer.Length)
            {
                var count = RandomAccess.Read(handle, buffer[total..], offset + total);
                if (count == 0)
                {
                    break;
                }

                total += count;
            }

            return total;
        }
        catch (Exception cause) when (PhysicalDisk.IsFailure(cause))
        {
            throw new DiskFailureException("read", Path, cause);
        }
    }

    public bool TryRead(Span<byte> buffer, long offset) => OperatingSystem.IsLinux() && NativeFiles.TryReadCached(handle, buffer, offset);

    public void Prefetch(long offset, int length)
    {
        if (OperatingSystem.IsLinux())
        {
            NativeFiles.Prefetch(handle, offset, length);
        }
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            RandomAccess.Write(handle, bytes, offset);
        }
        catch (Exception cause) when (PhysicalDisk.IsFailure(cause))
        {
            throw new DiskFailureException("write", Path, cause);
        }
    }

    public void Preallocate(long length) => Guarded("reserve space for", () =>
    {
        var present = RandomAccess.GetLength(handle);
        if (present == 0 && OperatingSystem.IsLinux())
        {
            NativeFiles.TryKeepInPlace(handle);
        }

        // Reserve only the new range: XFS requires free space for the whole requested range, even if part of it is
        // already reserved.
        if (present < length && !(OperatingSystem.IsLinux() && NativeFiles.TryAllocate(handle, present, length - present)))
        {
            RandomAccess.SetLength(handle, length);
        }

        return true;
    });

    public bool IsReusable => OperatingSystem.IsLinux() && NativeFiles.CountNames(handle) == 1 && NativeFiles.TryKeepInPlace(handle);

    public void Clear(long offset, long length)
    {
        if (length == 0 || Guarded("clear a part of", () => OperatingSystem.IsLinux() && NativeFiles.TryClear(handle, offset, length)))
        {
            return;
        }

        var zeros = new byte[Math.Min(length, ClearedBytes)];
        for (long cleared = 0; cleared < length; cleared += zeros.Length)
        {
            Write(zeros.AsSpan(0, (int)Math.Min(zeros.Length, length - cleared)), offset + cleared);
        }
    }

    public void Truncate(long length) => Guarded("truncate", () =>
    {
        RandomAccess.SetLength(handle, length);
        return true;
    });

    public void Sync()
    {
        if (!syncs)
        {
            return;
        }

        try
        {
            DiskSync.File(handle);
        }
        catch (Exception cause) when (PhysicalDisk.IsFailure(cause))
        {
            throw new DiskFailureException("sync", Path, cause);
        }
    }

    public void Free() => Guarded("free the space of", () =>
    {
        // A backup may use hard links to the same files.
        if (OperatingSystem.IsLinux() && NativeFiles.CountNames(handle) == 0)
        {
            for (var left = Length - FreedBytes; left > 0; left -= FreedBytes)
            {
                RandomAccess.SetLength(handle, left);
            }
        }

        return true;
    });

    public void Dispose() => handle.Dispose();

    private T Guarded<T>(string operation, Func<T> action) =>
        PhysicalDisk.Guarded(operation, Path, action);
}
