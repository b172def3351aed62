using Kv.Node.Platform;

namespace Kv.Simulation.Disk;

/// <summary>An open file of a virtual disk. It belongs to the process that opened it.</summary>
internal sealed class VirtualFile(VirtualDisk disk, string path, Inode file, int power) : IDiskFile
{
    public string Path => path;

    public long Length
    {
        get
        {
            disk.RequireAlive(power);
            return file.Length;
        }
    }

    public bool IsReusable => true;

    public int Read(Span<byte> buffer, long offset)
    {
        disk.RequireAlive(power);
        var count = file.Read(buffer, offset);
        disk.Misread(buffer[..count], file, offset, hasValues: path.EndsWith(".values", StringComparison.Ordinal));
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        Operate();
        if (offset + bytes.Length > file.Length)
        {
            disk.RequireSpace("write", path, offset + bytes.Length - file.Length);
        }
        else
        {
            disk.MayRequireSpace("write", path);
        }

        file.Write(bytes, offset);
    }

    public void Preallocate(long length)
    {
        Operate();
        if (length > file.Length)
        {
            disk.RequireSpace("reserve space for", path, length - file.Length);
            file.SetLength(length);
        }
    }

    public void Clear(long offset, long length) => Write(new byte[length], offset);

    public void Truncate(long length)
    {
        Operate();
        file.SetLength(length);
    }

    public void Sync()
    {
        Operate();
        disk.SyncOrFail(path, file);
    }

    public void Free() => Truncate(0);

    public void Dispose()
    {
        // Nothing to release.
    }

    private void Operate()
    {
        disk.RequireAlive(power);
        disk.Operate();
    }
}
