using Kv.Core;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>Writes large values to files, many at once. Nobody may read a value before <see cref="Flush"/>. After an error, the
/// values since the last flush are lost. Its files stay until they are taken and settled. Not thread-safe.</summary>
internal sealed class ValueWriter(ValueDirectory directory) : IValueStore
{
    private const int BufferBytes = 1 << 20;

    private readonly List<ValueFile> _created = [];
    private byte[] _buffer = [];
    private long _fileBytes;
    private int _buffered;
    private ValueFile? _file;
    private ValueFile? _found;

    public ValueDirectory Directory => directory;

    /// <summary>False to only find values that are in files already, which needs no disk space.</summary>
    public bool AddsValues { get; init; } = true;

    public int LargeBytes => AddsValues ? directory.Options.LargeBytes : int.MaxValue;

    /// <summary>True for many short syncs instead of a few long ones, which would delay those of the log.</summary>
    public bool SyncsEachFlush { get; init; }

    /// <summary>The file that receives the next values; null before the first one.</summary>
    public ValueFile? File => _file;

    /// <summary>Total size of the values that were added.</summary>
    public long ValueBytes { get; private set; }

    public DiskValue Find(long file, long offset, int length, uint crc)
    {
        // Most rows refer to the same file as the row before.
        if (_found?.Number != file || _found.Length < offset + length)
        {
            _found = directory.Find(file, offset + length);
        }

        return new DiskValue(_found, offset, crc);
    }

    /// <exception cref="DiskFailureException">The disk is full or failed.</exception>
    public DiskValue? TryAdd(ReadOnlySpan<byte> value)
    {
        if (value.Length < LargeBytes)
        {
            return null;
        }

        if (value.Length > _buffer.Length - _buffered)
        {
            Flush();
            if (value.Length > _buffer.Length)
            {
                _buffer = new byte[Math.Max(value.Length, BufferBytes)];
            }
        }

        if (_file is null or { NeedsRepair: true } || (_file.Length + _buffered is var used and > 0 && used + value.Length > _fileBytes))
        {
            Flush();
            (_file, _fileBytes) = (directory.CreateFile(), directory.Options.FileBytesFor(directory.Bytes));
            _created.Add(_file);
        }

        var place = new DiskValue(_file, _file.Length + _buffered, Crc32C.Append(0, value));
        value.CopyTo(_buffer.AsSpan(_buffered));
        _buffered += value.Length;
        ValueBytes += value.Length;
        return place;
    }

    /// <summary>Returns the files that receive no more values, for <see cref="ValueDirectory.Settle"/>.</summary>
    public ValueFile[] TakeFull()
    {
        ValueFile[] full = [.. _created.Where(file => file != _file)];
        _created.RemoveRange(0, full.Length);
        return full;
    }

    /// <summary>Like <see cref="TakeFull"/>, but also ends the current file. Drops the values since the last flush.</summary>
    public ValueFile[] TakeAll()
    {
        (_file, _buffered) = (null, 0);
        return TakeFull();
    }

    /// <exception cref="DiskFailureException">The disk is full or failed.</exception>
    public void Flush()
    {
        if (_buffered > 0)
        {
            _file!.Append(_buffer.AsSpan(0, _buffered));
            _buffered = 0;
            if (SyncsEachFlush)
            {
                _file.Sync();
            }
        }
    }
}
