// A file of the fault disk: its durable content, its current content, and every version of a sector since the last
// sync.
using Kv.Node.Platform;

namespace Kv.Node.Doubles;

internal sealed class FaultFile(FaultDisk disk)
{
    private const int SectorBytes = 512;

    private readonly Dictionary<long, List<byte[]>> _versions = [];
    private readonly List<long> _lengths = [];

    /// <summary>Sectors that the operating system considers written although their sync failed.</summary>
    private readonly HashSet<long> _lost = [];
    private byte[] _durable = [];
    private byte[] _content = [];

    public ReadOnlySpan<byte> Content => _content;

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        if (disk.OperationsUntilCrash == 0)
        {
            // The process is killed in the middle of the call.
            Put(bytes[..(bytes.Length / 2)], offset);
        }

        disk.Step();
        disk.WriteCount++;
        disk.RequireSpace(FullFor.Write, "file");
        if (disk.FailNextWrite)
        {
            disk.FailNextWrite = false;
            throw new DiskFailureException("write", "file", new IOException("no space left on device"));
        }

        Put(bytes, offset);
    }

    private void Put(ReadOnlySpan<byte> bytes, long offset)
    {
        Resize(Math.Max(_content.Length, offset + bytes.Length));
        bytes.CopyTo(_content.AsSpan((int)offset));
        for (var sector = offset / SectorBytes; sector * SectorBytes < offset + bytes.Length; sector++)
        {
            Remember(sector);
        }
    }

    public void Resize(long length)
    {
        if (length == _content.Length)
        {
            return;
        }

        var old = _content.Length;
        Array.Resize(ref _content, (int)length);
        _lengths.Add(length);
        for (var sector = Math.Min(old, length) / SectorBytes; sector * SectorBytes < old; sector++)
        {
            Remember(sector);
        }
    }

    public void Sync()
    {
        disk.Step();
        disk.SyncCount++;
        if (disk.FailNextSync)
        {
            disk.FailNextSync = false;
            _lost.UnionWith(_versions.Keys);
            _versions.Clear();
            throw new DiskFailureException("sync", "file", new IOException("input/output error"));
        }

        MakeDurable();
    }

    public void MakeDurable()
    {
        byte[] durable = [.. _content];
        foreach (var start in _lost.Select(sector => (int)sector * SectorBytes).Where(start => start < durable.Length))
        {
            var sector = durable.AsSpan(start, Math.Min(SectorBytes, durable.Length - start));
            sector.Clear();
            _durable.AsSpan(Math.Min(start, _durable.Length), Math.Clamp(_durable.Length - start, 0, sector.Length)).CopyTo(sector);
        }

        _durable = durable;
        _versions.Clear();
        _lengths.Clear();
    }

    public void Flip(long offset, byte mask)
    {
        _content[offset] ^= mask;
        MakeDurable();
    }

    public void Preallocate(long length)
    {
        disk.Step();
        if (length > _content.Length)
        {
            disk.RequireSpace(FullFor.Preallocate, "file");
        }

        Resize(Math.Max(length, _content.Length));
    }

    public void Truncate(long length)
    {
        disk.Step();
        Resize(length);
    }

    public int Read(Span<byte> buffer, long offset)
    {
        disk.Step();
        var count = (int)Math.Clamp(_content.Length - offset, 0, buffer.Length);
        _content.AsSpan((int)offset, count).CopyTo(buffer);
        return count;
    }

    /// <summary>A copy on another disk, with the current content made durable.</summary>
    public FaultFile Copy(FaultDisk next) => Durable(next, [.. _content]);

    /// <summary>The part of the file that survives a crash of the machine.</summary>
    public FaultFile Crash(FaultDisk next, CrashKind kind, Random random) =>
        Durable(next, kind == CrashKind.AnySectors ? Tear(random) : [.. _durable]);

    private static FaultFile Durable(FaultDisk disk, byte[] content)
    {
        var file = new FaultFile(disk) { _content = content };
        file.MakeDurable();
        return file;
    }

    private byte[] Tear(Random random)
    {
        var content = _durable.ToArray();
        var choice = random.Next(_lengths.Count + 1);
        Array.Resize(ref content, (int)(choice == 0 ? _durable.Length : _lengths[choice - 1]));

        // The probability that a sector has reached the disk differs between crashes.
        var chance = random.NextDouble();
        foreach (var (sector, versions) in _versions.OrderBy(pair => pair.Key))
        {
            var start = (int)(sector * SectorBytes);
            if (random.NextDouble() < chance && start < content.Length)
            {
                var version = versions[random.Next(versions.Count)];
                version.AsSpan(0, Math.Min(SectorBytes, content.Length - start)).CopyTo(content.AsSpan(start));
            }
        }

        return content;
    }

    private void Remember(long sector)
    {
        _lost.Remove(sector);
        var version = new byte[SectorBytes];
        var start = (int)(sector * SectorBytes);
        if (start < _content.Length)
        {
            _content.AsSpan(start, Math.Min(SectorBytes, _content.Length - start)).CopyTo(version);
        }

        if (!_versions.TryGetValue(sector, out var versions))
        {
            _versions.Add(sector, versions = []);
        }

        versions.Add(version);
    }
}

internal sealed class FaultHandle(FaultDisk disk, string path, FaultFile file) : IDiskFile
{
    public string Path { get; } = path;

    public long Length => file.Content.Length;

    public bool IsReusable => true;

    public int Read(Span<byte> buffer, long offset)
    {
        var count = file.Read(buffer, offset);
        disk.OnRead?.Invoke(buffer[..count]);
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset) => file.Write(bytes, offset);

    public void Preallocate(long length) => file.Preallocate(length);

    public void Clear(long offset, long length) => Write(new byte[length], offset);

    public void Truncate(long length) => file.Truncate(length);

    public void Sync() => file.Sync();

    public void Free() => file.Truncate(0);

    public void Dispose()
    {
    }
}
