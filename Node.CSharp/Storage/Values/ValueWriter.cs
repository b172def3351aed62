using Kv.Core;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>Writes large values to files, many at once. Nobody may read a value before <see cref="Flush"/>. After an error, the
/// values since the last flush are lost, and the writer cannot be used anymore. Not thread-safe.</summary>
internal sealed class ValueWriter(ValueDirectory directory) : IValueStore
{
    private const int BufferBytes = 1 << 20;

    private byte[] _buffer = [];
    private int _buffered;
    private ValueFile? _file;
    private ValueFile? _found;

    /// <summary>False to only find values that are in files already, which needs no disk space.</summary>
    public bool AddsValues { get; init; } = true;

    /// <summary>True for many short syncs instead of a few long ones, which would delay those of the log.</summary>
    public bool SyncsEachFlush { get; init; }

    /// <summary>The file that receives the next values; null before the first one.</summary>
    public ValueFile? File => _file;

    /// <summary>Total size of the values that were found in files or written to one.</summary>
    public long ValueBytes { get; private set; }

    public DiskValue Find(long file, long offset, int length, uint crc)
    {
        // Most rows refer to the same file as the row before.
        if (_found?.Number != file || _found.Length < offset + length)
        {
            _found = directory.Find(file, offset + length);
        }

        ValueBytes += length;
        return new DiskValue(_found, offset, crc);
    }

    /// <exception cref="DiskFailureException">The disk is full or failed.</exception>
    public DiskValue? TryAdd(ReadOnlySpan<byte> value)
    {
        if (!AddsValues || value.Length < directory.Options.LargeBytes)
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

        if (_file is null || (_file.Length + _buffered is var used and > 0 && used + value.Length > directory.Options.FileBytes))
        {
            Flush();
            _file = directory.CreateFile();
        }

        var place = new DiskValue(_file, _file.Length + _buffered, Crc32C.Append(0, value));
        value.CopyTo(_buffer.AsSpan(_buffered));
        _buffered += value.Length;
        ValueBytes += value.Length;
        return place;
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
