using System.Diagnostics;
using Harness;
using Torture.Faults;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>A run with its clusters, rounds and output.</summary>
internal sealed class Run(Options options, TextWriter output)
{
    private static readonly TimeSpan RoundLength = TimeSpan.FromSeconds(20);

    private readonly RunStatistics _statistics = new();
    private int _lastingRounds;

    /// <returns>True if no rule was violated.</returns>
    public async Task<bool> RunAsync()
    {
        output.WriteLine($"seed {options.Seed}");
        var isGood = true;
        foreach (var size in options.Sizes)
        {
            isGood = isGood && await RunAsync(size, options.Length * ShareOf(size) / options.Sizes.Sum(ShareOf));
        }

        output.WriteLine();
        _statistics.Print(output);
        output.WriteLine($"violations: {(isGood ? "0" : "see above")}; seed {options.Seed}");
        return isGood;
    }

    private static int ShareOf(ClusterSize size) => size.Voters == 1 ? 1 : 2;

    /// <summary>Uses certificate files, because etcd and older releases have no cluster key.</summary>
    private static string[] TlsFlags(string directory, ClusterSize size)
    {
        using var authority = new TestCertificates(directory);
        var node = authority.Issue("node", "node", [.. Enumerable.Range(0, size.Members).Select(TestHosts.AddressOf)]);
        return
        [
            "--cert-file", node.Certificate, "--key-file", node.Key,
            "--peer-cert-file", node.Certificate, "--peer-key-file", node.Key, "--peer-trusted-ca-file", authority.AuthorityFile, "--peer-client-cert-auth",
        ];
    }

    private void Prepare(Member member) => (member.IsEtcd, member.Program) = (options.Etcds > 0, options.From ?? Tools.KvNode);

    private async Task<bool> RunAsync(ClusterSize size, TimeSpan length)
    {
        var directory = Directory.CreateTempSubdirectory("kv-torture-").FullName;
        string[] flags = size.Learners > 0 ? [$"--max-learners={size.Learners}"] : [];
        bool isGood;
        using (var cluster = await Cluster.StartAsync(size, directory, Prepare, options.UsesTls ? [.. flags, .. TlsFlags(directory, size)] : flags))
        {
            foreach (var learner in cluster.Learners)
            {
                await new Operators(cluster).JoinAsync(learner, promote: false);
            }

            foreach (var member in cluster.Members[..(options.Etcds > 0 ? size.Members - options.Etcds : 0)])
            {
                member.IsEtcd = false;
                await new Operators(cluster).ReplaceAsync(member);
            }

            isGood = await RunAsync(cluster, length);
            _statistics.Add(cluster);
        }

        // Not after an exception: a disk may still be mounted, and that error would hide the first one.
        Directory.Delete(directory, recursive: true);
        return isGood;
    }

    private async Task<bool> RunAsync(Cluster cluster, TimeSpan length)
    {
        using var samples = new ResourceSamples(cluster.Members[0].AuthorityFile);
        var random = new Random(options.Seed + cluster.Size.Voters);
        Round? last = null;
        var begun = Stopwatch.GetTimestamp();
        while (length - Stopwatch.GetElapsedTime(begun) is var left && left > TimeSpan.Zero)
        {
            var round = await PlanRoundAsync(cluster, random, left, last);
            await round.RunAsync();
            last = round;
            _statistics.Add(round);
            output.WriteLine(
                $"{DateTime.UtcNow:HH:mm:ss} {cluster.Size}, round {_statistics.Rounds}: {round.Faults.Count} faults, {round.History.Operations.Count:n0} operations, {round.Violations.Count} violations");
            if (round.Availability.Length > 0)
            {
                output.WriteLine($"         {round.Availability}");
            }

            if (round.Violations.Count > 0)
            {
                ReportViolations(round, cluster);
                break;
            }

            await samples.TakeAsync(cluster.Members[0]);
        }

        var isGood = last?.Violations.Count == 0;
        if (!options.IsEndurance)
        {
            return isGood;
        }

        output.WriteLine();
        return samples.Print(output, $"n1, up {(DateTime.UtcNow - cluster.Members[0].Started).TotalMinutes:f0} minutes") && isGood;
    }

    /// <summary>Two rounds of random faults alternate with two rounds of a lasting fault. Runs with etcd have only the former,
    /// because etcd does not promise the same availability; so do endurance runs, which must not kill an arbitrary member.</summary>
    private async Task<Round> PlanRoundAsync(Cluster cluster, Random random, TimeSpan left, Round? last)
    {
        if (options.Joins)
        {
            var count = cluster.Members.Length;
            return last is null
                ? new Round(cluster, random, RoundLength / 4, FaultPlan.AdoptJoin(count), last)
                : new Round(cluster, random, RoundLength, FaultPlan.Draw(random, count, RoundLength, null).WithWipe(random.Next(count), random.NextDouble()), last);
        }

        if (options.Fault is null && (_statistics.Rounds % 4 < 2 || options.Etcds > 0 || options.IsEndurance))
        {
            var length = left < RoundLength ? left : RoundLength;
            return new Round(cluster, random, length, FaultPlan.Draw(random, cluster.Members.Length, length, options.IsEndurance ? 0 : null), last);
        }

        // Each kind first hits the leader, and from then on any member that the majority does not need.
        var kinds = options.Fault is { } only ? [only] : FaultPlan.LastingKinds;
        var kind = kinds[_lastingRounds % kinds.Length];
        Member[] targets = cluster.Size.Voters == 1 && kind != FaultKind.ThinLink ? cluster.Learners
            : _lastingRounds < kinds.Length ? [await Cluster.LeaderAsync(cluster.Voters)]
            : cluster.Voters;
        _lastingRounds++;
        return new Round(cluster, random, RoundLength, FaultPlan.Lasting(kind, targets[random.Next(targets.Length)].Host, RoundLength), last);
    }

    private void ReportViolations(Round round, Cluster cluster)
    {
        foreach (var violation in round.Violations)
        {
            output.WriteLine($"VIOLATION {violation}");
        }

        var directory = Evidence.Keep(options.Keep, round, cluster);
        output.WriteLine($"history, faults, logs and data are in {directory}; to explain the actions of a member:");
        output.WriteLine($"  artifacts/kvnode/kvnode replay {directory}/n1/data");
    }
}
