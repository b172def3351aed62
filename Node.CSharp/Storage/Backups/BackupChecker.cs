using System.Globalization;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Decides when the retained objects of a backup are checked and renewed, and does so in steps. To renew an object is to write it
/// again. Lifecycle rules go by the time of the last write, and data that never changes would otherwise grow old enough for any rule.</summary>
/// <param name="onDamage">See <see cref="BackupRepair"/>.</param>
internal sealed class BackupChecker(BackupOptions options, ValueReader values, TimeProvider clock, Action<ObjectCopy, bool> onDamage)
{
    private const string Renewed = "renewed-";

    private const int BytesPerPause = 4_000_000;

    /// <summary>Snapshots and pruning wait for a step.</summary>
    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(30);

    /// <summary>Limits the check to 40 MB/s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _renewalInterval = options.Retention / 2;

    /// <summary>A younger piece of the log can wait for the next renewal, and is usually pruned before it.</summary>
    private readonly TimeSpan _recentLog = options.Retention / 4;

    /// <summary>The objects that could not be read or written. They do not hold up a check, and are tried
    /// again after it.</summary>
    private readonly HashSet<string> _unwritten = [];

    /// <summary>Null between checks.</summary>
    private Check? _check;
    private bool _isRepairing;
    private long _renewedAt;

    /// <summary>When the last check ended, in seconds since 1970; 0 if unknown.</summary>
    public long CheckedAt { get; private set; }

    public bool IsDue => _check is not null || _isRepairing || HasPassed(options.CheckInterval, CheckedAt) || HasPassed(_renewalInterval, _renewedAt);

    private long Now => clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Continues the check, or begins one if it is due. Between checks, replaces the copies that the listing lacks.</summary>
    /// <param name="archive">A listing without expired objects. It learns which objects are usable.</param>
    public async Task StepAsync(BackupArchive archive, BackupOwner owner, StoreState state, CancellationToken token)
    {
        var (store, started) = (archive.Store, clock.GetTimestamp());
        var records = await ReadProgressAsync(archive, token);
        _check ??= IsDue ? new(Now, state.AppliedIndex, HasPassed(_renewalInterval, _renewedAt)) : null;
        var repair = new BackupRepair(archive, state, values, onDamage, token);
        var items = await repair.ListAsync();
        _unwritten.IntersectWith(items.Select(item => item.Stored.Path));

        // A backup of Kv 0.3.0 lacks all second copies. They must not take the space that the log needs.
        var needed = 2 * items.Where(repair.LacksCopy).Sum(item => item.Rows?.Bytes ?? 0);
        repair.SavesSpace = needed > 0 && await store.FreeBytesAsync(token) < needed;
        if (_check is { } check)
        {
            if (!await ContinueAsync(check, repair, items, started, token))
            {
                return;
            }

            await FinishAsync(store, records, check.Renews ? check.Started : _renewedAt, token);
            if (check.Renews && owner.IsSame(await store.ReadOwnerAsync(token)))
            {
                await store.ClaimAsync(owner, token, replaces: true);
            }

            items.RemoveAll(item => !_unwritten.Contains(item.Stored.Path));
        }

        // A read can fail for reasons that pass, so each step reads the damaged objects again.
        var damaged = items.FindAll(item => archive.Marked.Contains(item.Stored.Path));
        if (await ReplaceAsync(repair, items, started, token) && repair.SavesSpace)
        {
            throw new BackupStoreException($"some snapshots have only one copy: adding the second one needs {(needed / 1_000_000) + 1} MB of free space in {store.Address}");
        }

        foreach (var item in damaged.TakeWhile(_ => clock.GetElapsedTime(started) <= StepTime))
        {
            await VisitAsync(repair, item, renews: false, token);
        }
    }

    /// <returns>The records of earlier checks.</returns>
    private async Task<IReadOnlyList<string>> ReadProgressAsync(BackupArchive archive, CancellationToken token)
    {
        var records = await archive.Store.ListAsync(BackupNames.Checks, token);
        var checkedAt = Latest(records, "") ?? 0;

        // Another member may have finished a check since this one began its own.
        _check = checkedAt == CheckedAt ? _check : null;
        (CheckedAt, _isRepairing) = (checkedAt, false);
        _renewedAt = Latest(records, Renewed) ?? archive.Snapshots.Select(name => name.Second).Append(Now).Min();
        return records;
    }

    /// <returns>False if the time of the step is over.</returns>
    private async Task<bool> ContinueAsync(Check check, BackupRepair repair, List<RetainedObject> items, long started, CancellationToken token)
    {
        foreach (var item in items.Where(item => string.CompareOrdinal(item.Stored.Path, check.Position) > 0 && !(item.Piece?.Last > check.Index)))
        {
            await VisitAsync(repair, item, check.Renews && (item.Piece is null || HasPassed(_recentLog, item.Piece.To)), token);
            check.Position = item.Stored.Path;
            if (clock.GetElapsedTime(started) > StepTime)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Writes the copies that are missing, or whose last write failed.</summary>
    /// <returns>False if the time of the step is over.</returns>
    private async Task<bool> ReplaceAsync(BackupRepair repair, List<RetainedObject> items, long started, CancellationToken token)
    {
        foreach (var item in items.Where(repair.LacksCopy).Union(items.Where(item => _unwritten.Contains(item.Stored.Path))))
        {
            if (await VisitAsync(repair, item, renews: false, token) is { } failure)
            {
                throw failure;
            }

            if (clock.GetElapsedTime(started) > StepTime)
            {
                _isRepairing = repair.BytesRead > 0;
                return false;
            }
        }

        return true;
    }

    private async Task<BackupStoreException?> VisitAsync(BackupRepair repair, RetainedObject item, bool renews, CancellationToken token)
    {
        var (path, pauses) = (item.Stored.Path, repair.BytesRead / BytesPerPause);
        var failure = await repair.RunAsync(item, renews || (_unwritten.Contains(path) && !repair.LacksCopy(item)));
        _ = failure is null ? _unwritten.Remove(path) : _unwritten.Add(path);
        for (; pauses < repair.BytesRead / BytesPerPause; pauses++)
        {
            await Task.Delay(Pause, clock, token);
        }

        return failure;
    }

    /// <summary>Ignores the records of a clock that was ahead, unless there is no other.</summary>
    private long? Latest(IEnumerable<string> records, string prefix) => records.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
        .Select(name => long.TryParse(name[prefix.Length..], CultureInfo.InvariantCulture, out var second) ? second : (long?)null)
        .MaxBy(second => (second <= Now + PieceWriter.LeapSeconds, second));

    private bool HasPassed(TimeSpan time, long since) => Now - since >= time.TotalSeconds || since > Now + PieceWriter.LeapSeconds;

    private async Task FinishAsync(IBackupStore store, IReadOnlyList<string> records, long renewedAt, CancellationToken token)
    {
        var now = Now;
        string[] current = [$"{Renewed}{renewedAt}", $"{now}"];
        foreach (var name in current.Except(records))
        {
            await store.PutAsync(BackupNames.Checks + name, default, token);
        }

        (CheckedAt, _renewedAt, _check) = (now, renewedAt, null);
        await store.DeleteAsync([.. records.Except(current).Select(name => BackupNames.Checks + name)], token);
    }

    /// <param name="Index">The end of the log at its start. Without this limit, it might never catch up.</param>
    private sealed record Check(long Started, ulong Index, bool Renews)
    {
        /// <summary>The last path that it has read.</summary>
        public string Position { get; set; } = "";
    }
}
