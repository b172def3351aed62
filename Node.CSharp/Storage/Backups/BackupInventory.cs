using Kv.Node.Options;

namespace Kv.Node.Storage.Backups;

/// <summary>Lists what a cluster's current and earlier backups can restore. Thread-safe.</summary>
/// <param name="open">Opens a destination, or throws a <see cref="FormatException"/>.</param>
internal sealed class BackupInventory(BackupOptions options, Func<string, IBackupStore> open) : IDisposable
{
    private readonly Lock _lock = new();

    /// <summary>The stores stay open, because each one limits the threads that a hung share blocks.</summary>
    private readonly Dictionary<string, IBackupStore> _stores = [];

    private Task<BackupContents[]>? _listing;

    /// <summary>Returns the backups, oldest first. Concurrent callers share one listing, which ends even if a
    /// destination hangs (<see cref="WatchedStore"/>).</summary>
    public Task<BackupContents[]> ListAsync()
    {
        lock (_lock)
        {
            if (_listing is not { IsCompleted: false })
            {
                string[] current = options.To.Length > 0 ? [options.To] : [];
                _listing = Task.WhenAll(options.Earlier.Except(current).Concat(current).Select(ReadAsync));
            }

            return _listing;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var store in _stores.Values)
            {
                store.Dispose();
            }
        }
    }

    private async Task<BackupContents> ReadAsync(string destination)
    {
        var contents = new BackupContents(UrlCredentials.Hide(destination), destination == options.To);
        try
        {
            // This part runs under the lock of ListAsync.
            if (!_stores.TryGetValue(destination, out var store))
            {
                _stores[destination] = store = open(destination);
            }

            var archive = await BackupArchive.OpenAsync(store, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (archive.Snapshots.Count == 0)
            {
                return contents;
            }

            var timeline = await BackupTimeline.OfAsync(archive, CancellationToken.None);
            var periods = timeline.Ranges();
            return contents with
            {
                Periods = periods,
                FirstRevision = timeline.Intact is [var first, ..] ? first.Revision : null,
                IsEncrypted = archive.Snapshots.Any(name => name.Key is not (null or BackupNames.NoKey)),
                Problem = periods.Count > 0 ? "" : timeline.ExplainEnd(timeline.Snapshots[^1]),
            };
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or FormatException)
        {
            return contents with { Problem = failure.Message };
        }
    }
}

/// <summary>What one destination can restore. A deleted backup has no periods and no problem.</summary>
/// <param name="Destination">The destination without credentials.</param>
/// <param name="IsCurrent">Whether the cluster uploads to this destination.</param>
internal sealed record BackupContents(string Destination, bool IsCurrent)
{
    public IReadOnlyList<RestoreRange> Periods { get; init; } = [];

    /// <summary>The lowest revision that can be restored; null if there is none.</summary>
    public long? FirstRevision { get; init; }

    public bool IsEncrypted { get; init; }

    /// <summary>Why the backup cannot be read; empty if it can.</summary>
    public string Problem { get; init; } = "";
}
