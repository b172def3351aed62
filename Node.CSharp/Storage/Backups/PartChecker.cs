using System.Globalization;
using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Reads the parts of all snapshots in the background, and uploads damaged ones again if the cluster still has their rows.
/// Otherwise it marks them, so that no listing promises their snapshots and the next snapshot replaces them.</summary>
/// <param name="interval">The time between two checks.</param>
/// <param name="onDamage">Called with the name of a part, and whether it was repaired.</param>
internal sealed class PartChecker(TimeSpan interval, ValueReader values, TimeProvider clock, Action<string, bool> onDamage)
{
    /// <summary>Snapshots and pruning wait for a step.</summary>
    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(30);

    /// <summary>Limits the check to 40 MB/s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The last part that the current check has read; null between checks.</summary>
    private string? _position;

    /// <summary>When the last check ended, in seconds since 1970; 0 if unknown.</summary>
    public long CheckedAt { get; private set; }

    public bool IsDue => _position is not null || Now - CheckedAt >= interval.TotalSeconds || CheckedAt > Now + PieceWriter.LeapSeconds;

    private long Now => clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Repairs the parts that the listing lacks.</summary>
    public async Task RepairMissingAsync(BackupArchive archive, IEnumerable<ListedSnapshot> snapshots, StoreState state, CancellationToken token)
    {
        foreach (var rows in Repairable(archive, snapshots).Where(rows => !archive.Has(rows.Part)).Distinct())
        {
            await TryRepairAsync(archive, rows, state, token);
        }
    }

    /// <summary>Continues the check, or begins one if it is due.</summary>
    /// <returns>True if a check has ended.</returns>
    public async Task<bool> StepAsync(BackupArchive archive, List<ListedSnapshot> snapshots, StoreState state, CancellationToken token)
    {
        var (store, started) = (archive.Store, clock.GetTimestamp());
        var records = await store.ListAsync(BackupNames.Checks, token);
        CheckedAt = records.Select(name => long.TryParse(name, CultureInfo.InvariantCulture, out var second) ? second : 0).DefaultIfEmpty().Max();
        if (!IsDue)
        {
            return false;
        }

        foreach (var part in snapshots.SelectMany(snapshot => snapshot.Manifest?.Parts() ?? []).Distinct()
            .Where(part => string.CompareOrdinal(part.Name, _position) > 0).OrderBy(part => part.Name, StringComparer.Ordinal))
        {
            if (await part.TryReadAsync(store, token) is not null)
            {
                await IncludeAsync(archive, part, token);
            }
            else if (archive.Has(part) && await IsNeededAsync(store, part, snapshots, token)
                && !(Repairable(archive, snapshots).FirstOrDefault(rows => rows.Part == part) is { } rows && await TryRepairAsync(archive, rows, state, token)))
            {
                await store.PutAsync(MarkOf(part), default, token);
                archive.Exclude(part);
                onDamage(part.Name, false);
            }

            _position = part.Name;
            await Task.Delay(Pause, clock, token);
            if (clock.GetElapsedTime(started) > StepTime)
            {
                return false;
            }
        }

        var now = Now;
        await store.PutAsync($"{BackupNames.Checks}{now}", default, token);
        (CheckedAt, _position) = (now, null);
        await store.DeleteAsync([.. records.Except([$"{now}"]).Select(name => BackupNames.Checks + name)], token);
        return true;
    }

    private static string MarkOf(Part part) => BackupNames.Parts + part.Name + BackupNames.Damaged;

    /// <summary>A part must keep the key that the names of its snapshots show.</summary>
    private static IEnumerable<RowsPart> Repairable(BackupArchive archive, IEnumerable<ListedSnapshot> snapshots) =>
        snapshots.Where(snapshot => snapshot.Name.Key == archive.Store.Key).SelectMany(snapshot => snapshot.Manifest?.Rows ?? []);

    /// <summary>Another member may have pruned the part since the listing. It deletes the snapshots first.</summary>
    private static async Task<bool> IsNeededAsync(IBackupStore store, Part part, List<ListedSnapshot> snapshots, CancellationToken token)
    {
        var left = await BackupArchive.ListSnapshotsAsync(store, token);
        return snapshots.Exists(snapshot => left.Contains(snapshot.Name) && snapshot.Manifest?.Parts().Contains(part) is true);
    }

    private static async Task IncludeAsync(BackupArchive archive, Part part, CancellationToken token)
    {
        if (archive.Parts.Contains(part.Name + BackupNames.Damaged))
        {
            await archive.Store.DeleteAsync([MarkOf(part)], token);
        }

        archive.Include(part);
    }

    private async Task<bool> TryRepairAsync(BackupArchive archive, RowsPart rows, StoreState state, CancellationToken token)
    {
        if (state.RowsIn(rows).Sum(RowCodec.SizeOf) != rows.Bytes)
        {
            return false;
        }

        using var codec = new RowCodec(values);
        var packed = await codec.EncodeAsync(state.RowsIn(rows), token);
        if (Part.HashOf(packed.Span) != rows.Part.Hash)
        {
            return false;
        }

        await archive.Store.PutVerifiedAsync(BackupNames.Parts + rows.Part.Name, packed, token);
        await IncludeAsync(archive, rows.Part, token);
        onDamage(rows.Part.Name, true);
        return true;
    }
}
