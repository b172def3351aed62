using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Recording;

/// <summary>Writes the segments of a recording, and deletes the oldest ones to limit the total size.</summary>
internal sealed class RecordingFiles : IDisposable
{
    /// <summary>Minimum size of a recording.</summary>
    public const long BytesMin = NodeOptions.RecorderBytesMin;

    private const int SegmentShare = 16;
    private const long SegmentBytesMin = 64 << 10;
    private const long SegmentBytesMax = 4 << 20;

    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly long _bytesMax;
    private readonly Queue<(string Path, long Bytes)> _closed = new();

    /// <summary>Old segments that could not be deleted because another program has them open.</summary>
    private readonly List<string> _postponed = [];
    private IDiskFile? _current;
    private ulong _next;
    private long _length;
    private long _closedBytes;

    /// <param name="directory">The directory, which is created when first needed.</param>
    /// <param name="bytesMax">Maximum total size of all segments, at least <see cref="BytesMin"/>.</param>
    public RecordingFiles(IDisk disk, string directory, long bytesMax)
    {
        (_disk, _directory, _bytesMax) = (disk, directory, bytesMax);
        SegmentBytes = Math.Clamp(bytesMax / SegmentShare, SegmentBytesMin, SegmentBytesMax);
    }

    /// <summary>Size in bytes after which the next segment should start.</summary>
    public long SegmentBytes { get; }

    public string Directory => _directory;

    /// <summary>Starts the next segment.</summary>
    /// <exception cref="DiskFailureException">The disk failed.</exception>
    public void Begin()
    {
        Close();
        if (_next == 0)
        {
            Prepare();
        }

        _postponed.RemoveAll(_disk.DeleteUnlessInUse);
        MakeSpace(SegmentBytes);
        var path = Path.Combine(_directory, RecordingFormat.NameOf(_next));
        _current = _disk.Create(path);
        _next++;
        _length = 0;
        Append(RecordingFormat.Magic);
    }

    /// <summary>Appends to the current segment.</summary>
    /// <exception cref="DiskFailureException">The disk failed.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        MakeSpace(_length + bytes.Length);
        _current!.Write(bytes, _length);
        _length += bytes.Length;
    }

    public void Close()
    {
        if (_current is not { } file)
        {
            return;
        }

        _current = null;
        _closed.Enqueue((file.Path, _length));
        _closedBytes += _length;
        file.Dispose();
    }

    public void Dispose() => Close();

    private void Prepare()
    {
        // An earlier attempt may have failed halfway.
        _closed.Clear();
        _closedBytes = 0;
        ulong last = 0;
        _disk.CreateDirectory(_directory);
        foreach (var name in _disk.List(_directory))
        {
            if (RecordingFormat.TryParseName(name, out var sequence))
            {
                var path = Path.Combine(_directory, name);
                using var file = _disk.OpenRead(path);
                _closed.Enqueue((path, file.Length));
                _closedBytes += file.Length;
                last = sequence;
            }
        }

        _next = last + 1;
    }

    private void MakeSpace(long bytes)
    {
        while (_closedBytes + bytes > _bytesMax && _closed.TryDequeue(out var oldest))
        {
            _closedBytes -= oldest.Bytes;
            if (!_disk.DeleteUnlessInUse(oldest.Path))
            {
                _postponed.Add(oldest.Path);
            }
        }
    }
}
