using Kv.Common.Protos;
using Kv.Node.Storage.Backups;
using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Simulation.Runs;

/// <summary>Months in the life of a backup: episodes of some seconds, between which all clocks skip hours or weeks.</summary>
internal sealed class BackupMonths(World world)
{
    private const int Episodes = 18;

    private const long Hour = 3_600, Day = 24 * Hour;

    private readonly Chance _chance = world.Chance.Fork();
    private readonly Bucket _bucket = world.Bucket!;
    private readonly ExactRestores _check = new(world);

    private long Now => world.Events.UtcNow.ToUnixTimeSeconds();

    /// <exception cref="Violation">The backup breaks a promise, or does not recover.</exception>
    public void Run()
    {
        // Harm excuses warnings and findings, so half of the runs have none.
        Action[] harm = world.Swarm.Seed / 10 % 2 == 0 ? [HarmObjects, HarmObjects] : [];
        Action[] episodes = [Write, Restart, Outage, Outage, JumpClocks, StayQuiet, RotateKey, KillUploads, PauseUploader, .. harm];
        Settle();
        for (var i = 0; i < Episodes; i++)
        {
            var episode = i % 6 == 1 ? StayQuiet : _chance.Pick(episodes);
            world.Log(world.Members[0], $"episode {episode.Method.Name} at {BackupNames.Text(Now)}");
            world.Observers.Statistics.Count($"episodes {episode.Method.Name}");
            episode();
            Settle();

            // The lifecycle rule that docs/backups.md calls safe. It must outlast a skip, during which no member runs.
            _bucket.OlderThan(TimeSpan.FromDays(60)).ForEach(Lose);
            _check.AtRandomTimes();
            Skip(_chance.Pick([0, 600, 3 * Hour, 20 * Hour, 3 * Day]));
        }

        // The second pruning finds that the uploads of killed members have made no progress.
        for (var i = 0; i < 2; i++)
        {
            world.Events.Skip(2 * Day * VirtualTime.Second);
            Settle();
        }

        _check.AtEnd();
    }

    private void Write()
    {
        for (var count = _chance.Between(1, 6); count > 0; count--)
        {
            var (key, kind, sent) = ($"k{_chance.Below(20)}", _chance.Below(20), world.Events.UtcNow);
            var value = $"{Now}".PadRight(_chance.Below(120), '.');
            while (!Call(node => kind switch
            {
                0 => node.Kv.DeleteRangeAsync(Requests.DeleteWriters(), Caller.Nobody, default).AsTask(),
                < 4 => node.Kv.DeleteRangeAsync(Requests.Delete(key), Caller.Nobody, default).AsTask(),
                < 7 when node.Engine.Store.State is var state && state.Revision > state.CompactRevision =>
                    node.Kv.CompactAsync(new CompactionRequest { Revision = state.Revision }, Caller.Nobody, default).AsTask(),
                _ => node.Kv.PutAsync(Requests.Put(key, value), Caller.Nobody, default).AsTask(),
            }))
            {
                Pass(VirtualTime.Second / 2);
            }

            _check.OnAcknowledged(sent);
            Pass(_chance.Between(0, VirtualTime.Second));
        }
    }

    private void Restart()
    {
        Write();
        var members = SomeMembers();
        members.ForEach(member => member.Kill(cutsPower: _chance.Permille(300)));
        Skip(_chance.Pick([0, 0, Day]));
        members.ForEach(member => member.Start());
        Write();
    }

    private void Outage()
    {
        var isFull = _chance.Permille(300);
        (_bucket.IsDown, _bucket.Refuses) = (!isFull, _ => isFull);
        Write();
        Skip(_chance.Pick([0, Hour, 3 * Day]));
        _chance.Pick<Action>([Write, Restart, () => WithWrongClocks(_chance.Pick([-400 * Day, 400 * Day]))])();
        _check.AtRandomTimes();
        (_bucket.IsDown, _bucket.Refuses) = (false, _ => false);
    }

    private void JumpClocks()
    {
        // A jump at the end of an unobserved period cannot be distinguished from a longer or shorter period.
        Settle();
        WithWrongClocks(_chance.Pick([-1, 1]) * _chance.Pick([600, 3 * Hour, 5 * Day, 400 * Day]));
        Write();
    }

    private void WithWrongClocks(long seconds)
    {
        var (members, start) = (SomeMembers(), Now);
        members.ForEach(member => member.Clock.Offset = TimeSpan.FromSeconds(seconds));
        Write();
        Pass(_chance.Between(0, 8 * VirtualTime.Second));
        members.ForEach(member => member.Clock.Offset = TimeSpan.Zero);
        _check.OnWrongClock(start, Now, seconds);
    }

    private void StayQuiet()
    {
        Write();
        world.Events.Skip(2 * Hour * VirtualTime.Second);
        Settle();
        var start = Now;
        world.Events.Skip(_chance.Between(7, 40) * Day * VirtualTime.Second);
        _check.OnQuiet(start, Now);
        Write();
    }

    /// <summary>Adds a key, and removes those that the backup no longer lists.</summary>
    private void RotateKey()
    {
        var key = new byte[32];
        _chance.NextBytes(key);
        _bucket.Keys = [key, .. _bucket.Keys.Take(1).Union(_check.NeededKeys())];
        foreach (var member in world.Members)
        {
            member.Kill(cutsPower: false);
            member.Start();
            Write();
        }
    }

    private void KillUploads()
    {
        Write();
        Skip(3 * Hour);
        _bucket.KillPermille = 250;
        Pass(8 * VirtualTime.Second);
        _bucket.KillPermille = 0;
    }

    /// <summary>Another member takes over, takes snapshots and prunes, while the first is in the middle of a snapshot or of pruning.</summary>
    private void PauseUploader()
    {
        Write();
        world.Events.Skip(2 * Hour * VirtualTime.Second);
        var requests = _bucket.Requests + _chance.Between(5, 40);
        Until(() => _bucket.Requests >= requests, "the backup makes requests", VirtualTime.Millisecond * 5);
        var process = _bucket.LastCaller!;
        process.Pause();
        for (var i = 0; i < 2 && world.Members.Count > 1; i++)
        {
            Write();
            Settle();
            Skip(3 * Hour);
        }

        process.Resume();
    }

    /// <summary>Hits one object, several with their copies, or all that an unsafe lifecycle rule selects.</summary>
    private void HarmObjects()
    {
        Write();
        Settle();
        string[] all = [.. _bucket.Objects.Keys], filled = [.. all.Where(name => _bucket.Objects[name].Length > 0)];
        List<string> names = _chance.Below(4) switch
        {
            0 => [_chance.Pick(_chance.Pick([all, filled]))],
            1 => _bucket.OlderThan(TimeSpan.FromSeconds(_chance.Pick([20, Hour, 5 * Day]))),
            _ => [.. Enumerable.Range(0, 4).Select(_ => _chance.Pick(_chance.Pick([all, filled, filled]))).SelectMany(BackupNames.WithCopy).Intersect(all)],
        };
        var harm = _chance.Pick<Action<string>>([Lose, Damage, Archive]);
        world.Log(world.Members[0], $"{harm.Method.Name} {string.Join(' ', names)}");
        world.Observers.Statistics.Count($"harms {harm.Method.Name}");
        names.ForEach(harm);
        _check.AfterHarm(isSingle: names.Count == 1);

        world.Events.Skip(world.Swarm.Backup.CheckInterval.Ticks);
        var start = Now;
        Until(() => world.Serving.All(member => member.Engine!.Backups!.Report.Checked >= start), "the backup is checked");
        Settle();
        _check.AfterCheck(world.Serving.Where(member => member.Engine!.Backups!.ReportTo(null) is { IsUploading: true }));

        // The others ask for the uploader's status every two or three seconds.
        Pass(4 * VirtualTime.Second);
        _check.AfterCheck(world.Serving);
    }

    private void Lose(string name) => _bucket.Objects.Remove(name);

    private void Archive(string name) => _bucket.Archived.Add(name);

    private void Damage(string name)
    {
        if (_bucket.Objects[name] is { Length: > 0 } bytes)
        {
            bytes[_chance.Below(bytes.Length)] ^= (byte)(1 << _chance.Below(8));
        }
    }

    /// <summary>Waits until a member reports that the present can be restored, and the destination is idle.</summary>
    private void Settle()
    {
        var start = Now;
        long? Latest() => world.Serving.Select(member => member.Engine!.Backups!.Report)
            .FirstOrDefault(report => report.Problem.Length == 0 && report.Latest / 1_000 > start && report.Latest / 1_000 <= Now)?.Latest / 1_000;
        Until(
            () => world.Serving.Count() == world.Members.Count && world.Events.Now - _bucket.LastRequestAt > VirtualTime.Second / 2 && Latest() is not null,
            "the backup catches up");
        _check.OnReported(Latest()!.Value);
    }

    private bool Call(Func<NodeServices, Task> request)
    {
        AnswerKind? outcome = null;
        var member = _chance.Pick([.. world.Members.Where(member => member.Process is not { IsPaused: true })]);
        world.Call(Links.Clients, member, isClient: true, SendAsync, answer => outcome = answer.Kind);
        Until(() => outcome is not null, "a write returns", VirtualTime.Millisecond * 5);
        return outcome == AnswerKind.Value;

        async Task<bool> SendAsync(NodeServices? services)
        {
            await request(services!);
            return true;
        }
    }

    private List<SimMember> SomeMembers() => _chance.Permille(500) ? [.. world.Members] : [_chance.Pick(world.Members)];

    private void Skip(long secondsMax) => world.Events.Skip(_chance.Between(secondsMax / 2, secondsMax) * VirtualTime.Second);

    private void Until(Func<bool> condition, string what, long step = VirtualTime.Second / 4)
    {
        for (var end = world.Events.Now + (180 * VirtualTime.Second); !condition(); Pass(step))
        {
            if (world.Events.Now > end)
            {
                throw new Violation("backup-complete", $"waited in vain until {what}: {string.Join("; ", world.Serving.Select(member => member.Engine!.Backups!.Report))}");
            }
        }
    }

    private void Pass(long time)
    {
        world.Events.RunUntil(world.Events.Now + time);
        if (world.Observers.Broken is { } broken)
        {
            throw broken;
        }
    }
}
