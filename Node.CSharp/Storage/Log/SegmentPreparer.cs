using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <param name="File">The open file, which has a temporary name.</param>
/// <param name="IsReused">Whether it contains the data of an old segment instead of zeros.</param>
internal sealed record PreparedFile(IDiskFile File, bool IsReused);

/// <summary>Preallocates the next segment while the current one is being filled. Writes then never wait for it, and a
/// full disk is detected while the current segment still has space for essential records.</summary>
internal sealed class SegmentPreparer(
    IDisk disk, string directory, WalOptions options, HostServices host, SegmentRemover remover) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>The fraction of the segment size that is preallocated in addition: 1 MiB by default.</summary>
    private const int SpareShare = 64;

    /// <summary>Maximum number of temporary names to try.</summary>
    private const int NamesMax = 64;

    /// <summary>Held while a file is created.</summary>
    private readonly Lock _making = new();

    private string _path = PathOf(directory, 0);
    private volatile DiskFailureException? _shortage;
    private Task _preparing = Task.CompletedTask;
    private ITimer? _retry;
    private PreparedFile? _ready;
    private bool _isWanted;

    /// <summary>Why the next file cannot be created at present; null if there is no problem. Thread-safe.</summary>
    public DiskFailureException? Shortage => _shortage;

    /// <summary>Starts creating the next file if background work is enabled.</summary>
    public void Start()
    {
        if (options.InBackground)
        {
            _isWanted = true;
            _preparing = host.Threads.Run(Prepare);
        }
    }

    /// <summary>Returns the next file, open and preallocated. It is slightly larger than a segment: truncating it frees the
    /// space that a file system needs to rename the file on a full disk. Throws if the file could not be created.</summary>
    /// <exception cref="LogFullException">The disk is full.</exception>
    public PreparedFile Take()
    {
        lock (_making)
        {
            EnsureReady();
            var ready = _ready!;
            _ready = null;
            return ready;
        }
    }

    /// <summary>Creates the next file if it is not ready.</summary>
    /// <exception cref="LogFullException">The disk is full.</exception>
    public void EnsureReady()
    {
        lock (_making)
        {
            if (_preparing.IsFaulted)
            {
                _preparing.GetAwaiter().GetResult();
            }

            try
            {
                _ready ??= Make();
            }
            catch (DiskFailureException failure) when (failure.IsShortage)
            {
                throw new LogFullException(failure);
            }

            CancelRetry();
            _shortage = null;
        }
    }

    /// <summary>Starts over after the last file could not be used.</summary>
    public void Restart(DiskFailureException shortage)
    {
        Discard();
        _shortage = options.InBackground ? shortage : null;
        Start();
    }

    /// <summary>Starts over if the next file contains the data of an old segment.</summary>
    public void DiscardIfReused()
    {
        lock (_making)
        {
            if (_ready is { IsReused: true })
            {
                _ready.File.Dispose();
                _ready = null;
                Discard();
                Start();
            }
        }
    }

    /// <summary>Deletes the unused file.</summary>
    public void Dispose()
    {
        lock (_making)
        {
            CancelRetry();
            if (_ready is null)
            {
                return;
            }

            _ready.File.Dispose();
            _ready = null;
            Discard();
        }
    }

    /// <summary>Creates the file, or retries later if that fails.</summary>
    private void Prepare()
    {
        lock (_making)
        {
            if (!_isWanted)
            {
                return;
            }

            try
            {
                _ready = Make();
                _shortage = null;
                _isWanted = false;
            }
            catch (DiskFailureException failure)
            {
                _shortage = failure;
                _retry?.Dispose();
                _retry = host.Clock.CreateTimer(
                    _ => _preparing = host.Threads.Run(Prepare), null, RetryInterval, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void CancelRetry()
    {
        _isWanted = false;
        _retry?.Dispose();
        _retry = null;
    }

    private PreparedFile Make()
    {
        var old = remover.TryReuse(_path);
        var file = old ?? Create();
        try
        {
            file.Preallocate(options.SegmentBytes);

            // Use a separate call, because btrfs frees only whole reservations.
            file.Preallocate(options.SegmentBytes + (options.SegmentBytes / SpareShare));
            file.Sync();
            return new PreparedFile(file, IsReused: old is not null);
        }
        catch
        {
            file.Dispose();
            Discard();
            throw;
        }
    }

    /// <summary>Creates the file under the first name that is not taken by a leftover that another program has open.</summary>
    private IDiskFile Create()
    {
        for (var number = 0; ; number++)
        {
            _path = PathOf(directory, number);
            try
            {
                return disk.CreateTemporary(_path);
            }
            catch (DiskFailureException failure) when (failure.IsInUse && number < NamesMax)
            {
                // A later segment replaces the leftover, or the next recovery deletes it.
            }
        }
    }

    private static string PathOf(string directory, int number) =>
        Path.Combine(directory, (number == 0 ? "next" : $"next.{number}") + WalFormat.TemporarySuffix);

    /// <summary>Frees the space of an unused file.</summary>
    private void Discard()
    {
        try
        {
            disk.DeleteUnlessInUse(_path);
        }
        catch (DiskFailureException)
        {
            // The first error is reported instead. The next recovery deletes the file.
        }
    }
}
