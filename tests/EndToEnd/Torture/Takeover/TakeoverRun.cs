using System.Globalization;
using Checking;
using Harness;
using Torture.Runs;
using Torture.Workload;

namespace Torture.Takeover;

/// <summary>Replaces the members of an etcd cluster by kvnodes one after another, while clients work that know all six endpoints
/// from the start and are not reconfigured.</summary>
internal sealed class TakeoverRun(TakeoverOptions options, TextWriter output)
{
    private readonly LoadSize _size = new(options.Clients, Leases: 2, Locks: 2, Followers: 2, RandomWatchers: 2);
    private readonly History _history = new();
    private readonly List<Violation> _violations = [];
    private long _begun;

    /// <returns>True if no rule was violated.</returns>
    public async Task<bool> RunAsync()
    {
        var directory = Directory.CreateTempSubdirectory("kv-takeover-").FullName;
        try
        {
            using var members = new Members(options.Etcd, directory);
            await members.StartAsync();
            using var root = await members.ConnectAsync("root");
            using var app = await members.ConnectAsync("app");
            var hashes = new HashComparison(_history, members);
            await RunAsync(members, [new Endpoint("root", root), new Endpoint("app", app)], hashes);
            var isGood = Judge(hashes);
            if (!isGood || options.Keep is not null)
            {
                Keep(members);
            }

            return isGood;
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private async Task RunAsync(Members members, Endpoint[] endpoints, HashComparison hashes)
    {
        _begun = WorkloadContext.Now;
        Say($"three members with etcd {members.Release}; clients start (seed {options.Seed})");
        var context = new WorkloadContext(_history, endpoints)
        {
            Privileged = endpoints[..1],
            TimeLimit = options.TimeLimit,
            AsksForProgress = !members.Release.StartsWith("3.4.", StringComparison.Ordinal),
        };
        using var load = new Load(context, new Random(options.Seed), _size, hashes.CompareAsync);
        try
        {
            for (var i = 0; i < members.New.Length; i++)
            {
                await ReplaceAsync(members, members.Old[i], members.New[i], context);
            }
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            _violations.Add(new Violation("takeover", e.Message.Split('\n')[0]));
        }

        await load.EndWorkAsync();
        if (_violations.Count == 0)
        {
            var present = members.Present.Select(async node => new Endpoint(node.Name, await members.OfAsync(node)));
            var recovery = new WorkloadContext(_history, await Task.WhenAll(present));
            await new RecoveryCheck(recovery, new Caller(recovery, 0), _violations).RunAsync(load.Followers);
            _violations.AddRange((await members.AlarmsAsync()).Select(alarm => new Violation("alarm", alarm)));
        }

        await load.EndWatchesAsync();
        Say("clients have stopped");
    }

    private async Task ReplaceAsync(Members members, Node old, Node next, WorkloadContext context)
    {
        await members.AddAsync(next);
        Say($"{next.Name} is added as a learner");
        var revision = context.Seen;
        (uint Hash, long Compacted)? hash = null;
        await Members.UntilAsync($"{next.Name} has the hash of {old.Name}", async () =>
        {
            hash = await members.HashAsync(next, revision);
            revision = hash is null || hash == await members.HashAsync(old, revision) ? revision : context.Seen;
            return hash is not null && hash == await members.HashAsync(old, revision);
        });
        Say($"{next.Name} has all data: at revision {revision} its hash is {hash!.Value.Hash:x8}, the same as that of {old.Name}");
        await Task.Delay(options.Length / members.New.Length);
        await members.PromoteAsync(next);
        Say($"{next.Name} is promoted");
        var hasLed = await members.RemoveAsync(old, next);
        Say($"{old.Name} is removed{(hasLed ? $", after it has handed over to {next.Name}" : "")}");
    }

    private bool Judge(HashComparison hashes)
    {
        var report = HistoryCheck.Run(_history);
        _violations.AddRange(report.Violations);
        _violations.AddRange(hashes.Missing.Select(missing => new Violation(Rules.EqualState, missing)));
        _violations.AddRange(report.Undecided.Select(reason => new Violation("undecided", reason)));
        var pause = Pauses.Of(_history, options.Clients);
        var operations = _history.Operations;
        output.WriteLine();
        output.WriteLine($"{operations.Count(one => one.Outcome == Outcome.Ok):n0} requests succeeded, {operations.Count(one => one.Outcome == Outcome.Failed):n0} failed, {operations.Count(one => one.IsOpen):n0} with unknown outcome");
        output.WriteLine($"longest pause of a write  {Seconds(pause.Longest)} s, until {Seconds(pause.At - _begun)} s");
        Print("acknowledged writes lost", Rules.Durable);
        Print("stale or wrong responses", Rules.Linearizable, Rules.SerializableRead, Rules.CompactionFinal);
        Print("events missed or wrong", Rules.WatchAtomic, Rules.WatchBookmarkable, Rules.WatchFilter, Rules.WatchGenuine, Rules.WatchIsCreate, Rules.WatchOrdered, Rules.WatchPrevKv, Rules.WatchReliable, Rules.WatchResumable, Rules.WatchUnique);
        Print("leases ended early", Rules.LeaseNeverEarly);
        Print("locks held twice", Rules.LockExclusive);
        Print($"hashes differ ({hashes.Compared} compactions)", Rules.EqualState);
        foreach (var violation in _violations.Take(20))
        {
            output.WriteLine($"VIOLATION {violation}");
        }

        output.WriteLine(_violations.Count == 0 ? "no client was affected" : $"{_violations.Count} violations");
        return _violations.Count == 0;
    }

    private void Keep(Members members)
    {
        var directory = Evidence.Keep(options.Keep ?? Path.Combine(Tools.Scripts, "../artifacts/takeover"), _history, _violations);
        foreach (var node in members.Old.Concat(members.New).Where(node => node.Process is not null))
        {
            File.WriteAllText(Path.Combine(directory, $"{node.Name}.log"), node.Process!.Log);
        }

        output.WriteLine($"history and logs are in {directory}");
    }

    private void Print(string what, params string[] rules) =>
        output.WriteLine($"{what,-36}{_violations.Count(violation => rules.Contains(violation.Rule))}");

    private void Say(string what) => output.WriteLine($"{Seconds(WorkloadContext.Now - _begun),7} s  {what}");

    private static string Seconds(long nanoseconds) => (nanoseconds / 1e9).ToString("f2", CultureInfo.InvariantCulture);
}
