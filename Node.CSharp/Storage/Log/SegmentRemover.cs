using System.Collections.Concurrent;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>Deletes released segments in the background, oldest first, or provides them for reuse. A log that grew by
/// gigabytes between two snapshots releases dozens of segments, and deleting one costs as much as many writes. A
/// fast-growing log reuses them for new segments, because overwriting blocks is much cheaper for the file system than
/// freeing and allocating them.</summary>
internal sealed class SegmentRemover(IDisk disk, string directory, WalOptions options, HostServices host) : IDisposable
{
    /// <summary>All files are deleted if none is reused for this long.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    private readonly ConcurrentQueue<string> _paths = new();

    /// <summary>Held while files are deleted.</summary>
    private readonly Lock _removing = new();

    private volatile DiskFailureException? _failure;
    private volatile bool _isDisposed;
    private volatile bool _wasReused;
    private ulong _lastDiscarded;
    private ITimer? _timer;

    /// <summary>An error from background work.</summary>
    public DiskFailureException? Failure => _failure;

    /// <summary>Deletes files except the newest <see cref="WalOptions.ReusedMax"/>, in the background if the options
    /// allow it.</summary>
    public void Remove(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            _paths.Enqueue(path);
        }

        if (options.InBackground)
        {
            _ = host.Threads.Run(() => TryRemove(options.ReusedMax));
        }
        else
        {
            RemoveAllBut(options.ReusedMax);
        }
    }

    /// <summary>Deletes the segments up to this one as soon as they are released.</summary>
    public void NeverReuseUpTo(ulong sequence)
    {
        Volatile.Write(ref _lastDiscarded, sequence);
        Remove([]);
    }

    /// <summary>Renames the oldest file and opens it; returns null if none is available.</summary>
    /// <exception cref="DiskFailureException">The directory could not be changed. Like all errors of this class, it
    /// is final.</exception>
    public IDiskFile? TryReuse(string path)
    {
        // The caller needs a segment now and must not wait for a deletion.
        if (!_removing.TryEnter())
        {
            return null;
        }

        try
        {
            if (_failure is not null || !_paths.TryPeek(out var old) || IsDiscarded(old))
            {
                return null;
            }

            _wasReused = true;
            disk.Rename(old, path);
            _paths.TryDequeue(out _);
            disk.SyncDirectory(directory);
            var file = disk.Open(path);
            if (file.IsReusable && file.Length <= options.SegmentBytes)
            {
                return file;
            }

            using (file)
            {
                disk.Delete(path);
                Free(file);
            }

            return null;
        }
        catch (DiskFailureException failure) when (failure.IsShortage)
        {
            return null;
        }
        catch (DiskFailureException failure)
        {
            _failure = failure;
            throw;
        }
        finally
        {
            _removing.Exit();
        }
    }

    /// <summary>Waits for a running deletion. Remaining files are released again after the next start.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        lock (_removing)
        {
            _timer?.Dispose();
        }
    }

    private bool IsDiscarded(string path) =>
        WalFormat.TryParseName(Path.GetFileName(path), out var sequence, out _)
        && sequence <= Volatile.Read(ref _lastDiscarded);

    private void TryRemove(int kept)
    {
        try
        {
            RemoveAllBut(kept);
        }
        catch (DiskFailureException failure)
        {
            _failure = failure;
        }
    }

    private void RemoveAllBut(int kept)
    {
        lock (_removing)
        {
            try
            {
                while (!_isDisposed && _failure is null && _paths.TryPeek(out var path)
                    && (_paths.Count > kept || IsDiscarded(path)))
                {
                    using var file = disk.Open(path);
                    disk.Delete(path);
                    _paths.TryDequeue(out _);
                    Free(file);
                }
            }
            catch (DiskFailureException failure) when (failure.IsShortage)
            {
                // The file is in use, or btrfs needs space to delete it. Newer files must also wait, to leave no gap.
            }

            _timer?.Dispose();
            _timer = options.InBackground && !_isDisposed && !_paths.IsEmpty
                ? host.Clock.CreateTimer(_ => RemoveIdle(), null, IdleTime, Timeout.InfiniteTimeSpan)
                : null;
        }
    }

    /// <summary>Makes each deletion durable before the next one, so that a crash leaves no gap in the sequence.</summary>
    private void Free(IDiskFile deleted)
    {
        disk.SyncDirectory(directory);
        deleted.Free();
    }

    private void RemoveIdle()
    {
        var kept = _wasReused ? options.ReusedMax : 0;
        _wasReused = false;
        _ = host.Threads.Run(() => TryRemove(kept));
    }
}
