namespace Kv.Simulation.Disk;

/// <summary>The content of a file, independent of its names: as the operating system shows it, and as it would be after
/// a power failure.</summary>
internal sealed class Inode
{
    /// <summary>Interrupted writes are torn at sector boundaries.</summary>
    private const int SectorBytes = 512;

    private readonly List<Change> _unsynced = [];
    private byte[] _data = [];
    private byte[] _durable = [];
    private int _durableLength;

    /// <summary>Current length in bytes.</summary>
    public int Length { get; private set; }

    /// <summary>The range written by the last sync. Damage there looks like a torn write.</summary>
    public (int From, int To) NewestSync { get; private set; }

    public int Read(Span<byte> buffer, long offset)
    {
        if (offset >= Length)
        {
            return 0;
        }

        var count = Math.Min(buffer.Length, Length - (int)offset);
        _data.AsSpan((int)offset, count).CopyTo(buffer);
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        var change = new Change((int)offset, bytes.ToArray());
        Apply(change, ref _data, out var length, Length);
        Length = length;
        _unsynced.Add(change);
    }

    public void SetLength(long length)
    {
        var change = new Change((int)length, null);
        Apply(change, ref _data, out var now, Length);
        Length = now;
        _unsynced.Add(change);
    }

    public void Sync()
    {
        var (from, to) = (int.MaxValue, 0);
        foreach (var change in _unsynced)
        {
            Apply(change, ref _durable, out _durableLength, _durableLength);
            if (change.Bytes is { } bytes)
            {
                (from, to) = (Math.Min(from, change.Offset), Math.Max(to, change.Offset + bytes.Length));
            }
        }

        _unsynced.Clear();
        if (to > 0)
        {
            NewestSync = (from, to);
        }
    }

    /// <summary>Cuts the power: each write that was not synced is kept, lost or torn.</summary>
    public void Cut(Chance chance)
    {
        WriteSome(chance);
        Forget();
    }

    /// <summary>Fails a sync. The operating system then treats the lost writes as written: it shows them while they are
    /// in memory, and no later sync writes them.</summary>
    public void FailSync(Chance chance)
    {
        WriteSome(chance);
        if (chance.Below(2) == 0)
        {
            Forget();
        }
    }

    private void Forget()
    {
        Length = _durableLength;
        _data = _durable.AsSpan(0, _durableLength).ToArray();
    }

    private void WriteSome(Chance chance)
    {
        foreach (var change in _unsynced)
        {
            switch (chance.Below(3))
            {
                case 0:
                    Apply(change, ref _durable, out _durableLength, _durableLength);
                    break;
                case 1 when change.Bytes is not null:
                    Tear(change, chance);
                    break;
                default:
                    break;
            }
        }

        _unsynced.Clear();
    }

    private void Tear(Change change, Chance chance)
    {
        var at = 0;
        while (at < change.Bytes!.Length)
        {
            var end = Math.Min(change.Bytes.Length, ((change.Offset + at) / SectorBytes * SectorBytes) + SectorBytes - change.Offset);
            if (chance.Below(2) == 0)
            {
                Apply(new Change(change.Offset + at, change.Bytes[at..end]), ref _durable, out _durableLength, _durableLength);
            }

            at = end;
        }
    }

    private static void Apply(Change change, ref byte[] data, out int length, int before)
    {
        length = change.Bytes is null ? change.Offset : Math.Max(before, change.Offset + change.Bytes.Length);
        if (data.Length < length)
        {
            Array.Resize(ref data, Math.Max(length, Math.Min(data.Length * 2, 1 << 24)));
        }

        if (change.Bytes is not null)
        {
            change.Bytes.CopyTo(data.AsSpan(change.Offset));
        }
        else if (length < before)
        {
            data.AsSpan(length, before - length).Clear();
        }
    }

    /// <summary>A write, or (without bytes) a change of length.</summary>
    private readonly record struct Change(int Offset, byte[]? Bytes);
}
