using System.Diagnostics;
using Kv.Node.Platform;

namespace Kv.Node.Storage;

/// <summary>Appends to a file and syncs it in small steps, so that a sync of the log never has to wait for much of its data.
/// One thread may append while another one syncs.</summary>
internal sealed class FileAppender(IDiskFile file)
{
    private const long SyncBytes = 2 << 20;

    private readonly Lock _syncing = new();
    private long _synced;

    public long Length { get; private set; }

    /// <summary>Total duration of the syncs.</summary>
    public TimeSpan SyncTime { get; private set; }

    /// <summary>The error of a failed sync, after which the content of the file is unknown; null if there was none.</summary>
    public DiskFailureException? SyncFailure { get; private set; }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        file.Write(bytes, Length);
        Length += bytes.Length;
        if (Length - _synced >= SyncBytes)
        {
            Sync();
        }
    }

    /// <summary>Makes everything written durable. After a failure, all further calls fail: the system reports lost writes only once,
    /// and to only one of several threads.</summary>
    public void Sync()
    {
        lock (_syncing)
        {
            if (SyncFailure is not null)
            {
                throw SyncFailure;
            }

            var (length, started) = (Length, Stopwatch.GetTimestamp());
            if (length == _synced)
            {
                return;
            }

            try
            {
                file.Sync();
            }
            catch (DiskFailureException failure)
            {
                SyncFailure = failure;
                throw;
            }

            SyncTime += Stopwatch.GetElapsedTime(started);
            _synced = length;
        }
    }
}
