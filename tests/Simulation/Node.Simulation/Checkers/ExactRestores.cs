using Kv.Node.Storage.Backups;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using static Kv.Simulation.Checkers.BackupCheck;

namespace Kv.Simulation.Checkers;

/// <summary>A restore returns exactly the requested state, or fails and names the nearest exact points. Status, listing and verification
/// promise only what a restore delivers. All times are true ones, in seconds since 1970.</summary>
internal sealed class ExactRestores(World world)
{
    private readonly Chance _chance = world.Chance.Fork();
    private readonly SnapshotCatalog _catalog = new();
    private readonly List<(DateTimeOffset Sent, DateTimeOffset Acknowledged, long Revision)> _writes = [];
    private readonly List<(long From, long To, long Offset)> _wrongClocks = [];
    private readonly List<(long From, long To)> _quiet = [];
    private readonly List<long> _reported = [];

    /// <summary>Harmed objects may have cost points up to this second, but no later ones.</summary>
    private long _damagedUntil = long.MinValue;

    private bool IsDamaged => _damagedUntil > long.MinValue;

    private long Now => world.Events.UtcNow.ToUnixTimeSeconds();

    /// <summary>There is one write at a time.</summary>
    public void OnAcknowledged(DateTimeOffset sent) => _writes.Add((sent, world.Events.UtcNow, world.Observers.Ledger.Last));

    /// <summary>A clock that soon has the same error again looks as if it had kept it.</summary>
    public void OnWrongClock(long from, long to, long offset) =>
        _wrongClocks.Add((_wrongClocks is [.., var last] && last.Offset == offset && from - last.To <= PieceWriter.LeapSeconds ? last.To : from, to, offset));

    public void OnQuiet(long from, long to) => _quiet.Add((from, to));

    /// <summary>Called with the latest restore point that a member reports.</summary>
    public void OnReported(long second) => _reported.Add(second);

    public IEnumerable<byte[]> NeededKeys()
    {
        var archive = Open();
        var needed = Wait(archive.ListKeysAsync(default));
        return world.Bucket!.Keys.Where((_, i) => needed.Exists(use => use.Key == archive.Store.Keys[i]));
    }

    public void AtRandomTimes()
    {
        var archive = Open();
        var ranges = Wait(BackupTimeline.OfAsync(archive, default)).Ranges();
        bool IsListed(long second) => ranges.Exists(range => range.From <= second && second <= range.To);
        var promised = _reported.Where(second => second == _reported[^1] || (second > _damagedUntil && second > Now - world.Swarm.Backup.KeepLog.TotalSeconds));
        foreach (var second in promised.Where(second => !OffsetsAt(second).Any()))
        {
            var isSuperseded = second <= Now - world.Swarm.Backup.KeepLog.TotalSeconds && ranges.Exists(range => range.To > second);
            Require(IsListed(second) || isSuperseded, second, "was reported, but is not listed");
        }

        var range = _chance.Pick(ranges);
        var writes = _writes.TakeLast(12).Select(write => write.Sent.ToUnixTimeSeconds()).Append(Now).ToArray();
        long[] seconds =
        [
            Now, _chance.Pick([range.From, range.To]), _chance.Between(range.From, range.To), _chance.Between(_reported[0], Now),
            _chance.Between(writes[0], Now), _chance.Pick(writes), _chance.Pick(writes) + 1, _chance.Pick(writes) + 2,
        ];
        foreach (var second in seconds.Where(second => second <= Now))
        {
            var restored = Check(archive, second);
            Require(IsListed(second) == (restored is not null && (restored.Note is null || restored.Second + 1 == second)), second, "is listed wrongly");
            Require(second <= _damagedUntil || restored?.Note is null || IsListed(second) || second <= Now - world.Swarm.Backup.KeepLog.TotalSeconds, second, "has no log");
        }

        foreach (var (from, to) in _quiet.Where(quiet => quiet.From > _damagedUntil && _wrongClocks.Count == 0 && quiet.To > Now - world.Swarm.Backup.KeepDaily.TotalSeconds))
        {
            var second = _chance.Between(from + 1, to);
            // Without its log, a second is refused, and the error names the nearest point before it.
            var nearest = IsListed(second) ? second : ranges.FindLast(before => before.To < second)?.To;
            var restored = Check(archive, nearest ?? second);
            var isKept = restored is not null && IsExact(restored, second);
            Require(isKept, second, "was quiet, but its state is lost");
        }
    }

    /// <summary>The cluster has not noticed the harm yet, so the list may promise too much.</summary>
    /// <param name="isSingle">Whether only one object was harmed.</param>
    public void AfterHarm(bool isSingle)
    {
        _damagedUntil = Now;
        _catalog.Keep([]);
        var latest = Restore(world, Open(), default, isDamaged: true);

        // A backup without its last pieces looks like one that ended earlier.
        var end = Open().Pieces.Select(piece => piece.Last).DefaultIfEmpty().Max();
        Require(latest is null || latest.State.AppliedIndex >= end, Now, "is restored without the end of its log");
        Require(!isSingle || Restore(world, Open(), new(null, Open().Snapshots[^1].Revision), isDamaged: true) is not null, Now, "depends on a single object");
        foreach (var second in _writes.TakeLast(4).Select(write => write.Sent.ToUnixTimeSeconds() + 1).Append(_chance.Between(_reported[0], Now)))
        {
            Check(Open(), second);
        }

        if (latest is null && Wait(new PartialRestore(Open(), null, null, default).RunAsync()) is not null)
        {
            world.Observers.Statistics.Count("restores partial");
        }
    }

    /// <summary>The latest state is back, and neither the list nor a status promises what a restore refuses.</summary>
    public void AfterCheck(IEnumerable<SimMember> members)
    {
        _damagedUntil = Now;
        Require(Restore(world, Open(), default)?.State.Revision == world.Observers.Ledger.Last, Now, "is not the latest state");
        var reports = members.Select(member => member.Engine!.Backups!.Report).Where(report => report.Latest > 0);
        var ranges = Wait(BackupTimeline.OfAsync(Open(), default)).Ranges();
        foreach (var second in ranges.SelectMany(range => new[] { range.From, range.To }).Union(reports.Select(report => report.Latest / 1_000)))
        {
            Require(Restore(world, Open(), new(second, null), isDamaged: true) is not null, second, "is promised, but cannot be restored");
        }
    }

    public void AtEnd()
    {
        var archive = Open();
        var latest = Restore(world, archive, default);
        Require(latest?.State.Revision == world.Observers.Ledger.Last, Now, "is not the latest state");
        var snapshots = Wait(archive.DescribeAllAsync(default));
        var findings = Wait(BackupVerification.RunAsync(archive, null, default).ToListAsync().AsTask());
        Require(findings.Count == 0 || (IsDamaged && world.Serving.Any(member => member.Engine!.Backups!.Report.Damaged > 0)), Now, $"fails verification: {string.Join("; ", findings)}");
        var used = snapshots.SelectMany(snapshot => snapshot.Manifest?.Parts() ?? []).SelectMany(part => new[] { part.Name, part.Name + BackupNames.Damaged });
        Require(!archive.Parts.Except(used).Any() || snapshots.Exists(snapshot => snapshot.Manifest is null), Now, "has unused parts");

        // Pruning ignores the last skip of two days, and keeps the snapshot with the state at the start of the period.
        var expired = archive.Snapshots.Count(snapshot => snapshot.Second < Now - world.Swarm.Backup.KeepDaily.TotalSeconds - (3 * BackupNames.DaySeconds));
        Require(expired <= (IsDamaged ? 2 : 1) || _wrongClocks.Count > 0, Now, $"has {expired} expired snapshots");
    }

    private void Require(bool holds, long second, string otherwise)
    {
        if (!holds)
        {
            world.Log(world.Members[0], $"the backup has\n{string.Join('\n', world.Bucket!.Objects.Keys)}");
            throw new Violation("backup-exact", $"the backup at {BackupNames.Text(second)} {otherwise}");
        }
    }

    private BackupArchive Open() => Wait(BackupArchive.OpenAsync(BucketStore.Of(world.Bucket!), default, _catalog));

    private RestoredState? Check(BackupArchive archive, long second)
    {
        var restored = Restore(world, archive, new RestorePoint(second, null), IsDamaged);
        world.Observers.Statistics.Count(restored is null ? "restores refused" : restored.Note is null ? "restores exact" : "restores of an earlier snapshot");
        if (restored is not null)
        {
            // A snapshot that was delayed lacks the rest of its second.
            long[] meant = restored.Note is null ? [second] : [restored.Second, restored.Second + 1];
            var isRight = meant[^1] <= second && OffsetsAt(meant[^1]).Append(0).Any(offset => IsExact(restored, meant[0] - offset, meant[^1] - offset));
            Require(isRight, second, $"has revision {restored.State.Revision} of {BackupNames.Text(restored.Second)} {restored.Note}");
        }

        return restored;
    }

    /// <summary>A second that a wrong clock has shown may also stand for the moment at which it did.</summary>
    private IEnumerable<long> OffsetsAt(long second) =>
        _wrongClocks.Where(wrong => second - wrong.Offset >= wrong.From && second - wrong.Offset <= wrong.To + 1).Select(wrong => wrong.Offset);

    private bool IsExact(RestoredState restored, long second, long? until = null)
    {
        var acknowledged = _writes.FindLast(write => write.Acknowledged.ToUnixTimeSeconds() < second).Revision;
        var sent = _writes.FindLast(write => write.Sent.ToUnixTimeSeconds() < (until ?? second)).Revision;
        return acknowledged <= restored.State.Revision && restored.State.Revision <= Math.Max(sent, 1);
    }
}
