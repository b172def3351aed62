using Google.Protobuf;
using Kv.Common.Protos.Security;
using Kv.Node.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Kv.Node.Api.Security;

/// <summary>Reads the files of an audit log backwards for one page of a search. It keeps nothing between two
/// pages, and a rotation in between neither repeats nor skips a line.</summary>
internal sealed class AuditReader(RotatingFile files, AuditPosition position, AuditFilter filter)
{
    /// <summary>A page ends after this many bytes, so that a search without matches has short
    /// calls.</summary>
    private const int PageBytes = 8 << 20;

    private const int BlockBytes = 256 << 10;

    /// <summary>The node writes no longer line.</summary>
    private const int LineBytesMax = 8 << 20;

    /// <summary>The first line of a file has its time within this many bytes.</summary>
    private const int IdentityBytes = 38;

    private readonly HashSet<ByteString> _seen = [];
    private byte[] _block = new byte[BlockBytes];
    private long _readBytes;

    /// <summary>False until the file has been found in which the previous page ended.</summary>
    private bool _hasResumed = position.File.IsEmpty;

    private bool IsFull => filter.IsFull || filter.HasLeftPeriod || _readBytes >= PageBytes;

    /// <summary>Returns true if the search needs another page.</summary>
    public bool ReadPage()
    {
        var hasMore = ReadFiles();
        if (hasMore && filter.HasLeftPeriod)
        {
            filter.EndEarly();
            return false;
        }

        return hasMore;
    }

    /// <summary>Returns true if the log has more lines.</summary>
    private bool ReadFiles()
    {
        if (ReadFile(files.Current, rotated: null))
        {
            return true;
        }

        // Listed only now, because the current file may just have been rotated.
        var older = files.OlderFiles();
        if (Array.Exists(older, file => ReadFile(file.File, file.Time)))
        {
            return true;
        }

        filter.End(isRotated: older.Length > 0);
        return false;
    }

    /// <summary>Returns true if the page ends inside this file.</summary>
    private bool ReadFile(string path, DateTime? rotated)
    {
        if (path.EndsWith(RotatingFile.Compressed, StringComparison.Ordinal))
        {
            filter.AddGap($"{path} is compressed, and is not searched");
            return false;
        }

        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return Enter(file, rotated) && ReadLines(file);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            filter.AddGap($"{path} cannot be read: {problem.Message.TrimEnd('.')}");
            return false;
        }
    }

    /// <summary>Returns false if the search has already passed this file.</summary>
    private bool Enter(SafeFileHandle file, DateTime? rotated)
    {
        var length = RandomAccess.Read(file, _block.AsSpan(0, IdentityBytes), 0);
        var identity = ByteString.CopyFrom(_block, 0, length);
        if (identity.IsEmpty || !_seen.Add(identity))
        {
            return false;
        }

        if (!_hasResumed)
        {
            _hasResumed = identity == position.File;
            return _hasResumed;
        }

        if (rotated is { } time)
        {
            filter.EnterFile(time);
        }

        (position.File, position.Offset) = (identity, RandomAccess.GetLength(file));
        return true;
    }

    private bool ReadLines(SafeFileHandle file)
    {
        while (position.Offset > 0 && !IsFull)
        {
            var start = Math.Max(0, position.Offset - _block.Length);
            var block = _block.AsSpan(0, (int)(position.Offset - start));
            if (RandomAccess.Read(file, block, start) < block.Length)
            {
                throw new IOException("it was truncated during the search");
            }

            // The first line of a block may begin before the block.
            var first = start == 0 ? 0 : block[..^1].IndexOf((byte)'\n') + 1;
            if (start > 0 && first == 0 && _block.Length < LineBytesMax)
            {
                _block = new byte[_block.Length * 2];
                continue;
            }

            TakeLines(block[first..]);
        }

        return position.Offset > 0;
    }

    private void TakeLines(ReadOnlySpan<byte> lines)
    {
        while (!lines.IsEmpty && !IsFull)
        {
            var line = lines[(lines[..^1].LastIndexOf((byte)'\n') + 1)..];
            // The newest line has no end while it is being written.
            if (line[^1] == '\n' || position.Oldest > 0)
            {
                filter.Take(line.TrimEnd((byte)'\n'));
            }

            lines = lines[..^line.Length];
            position.Offset -= line.Length;
            _readBytes += line.Length;
        }
    }
}
