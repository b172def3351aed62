using System.Diagnostics;
using Torture.Faults;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>A run with its clusters, rounds and output.</summary>
internal sealed class Run(Options options, TextWriter output)
{
    private static readonly TimeSpan RoundLength = TimeSpan.FromSeconds(20);

    private readonly RunStatistics _statistics = new();

    /// <returns>True if no rule was violated.</returns>
    public async Task<bool> RunAsync()
    {
        output.WriteLine($"seed {options.Seed}");
        var isGood = true;
        foreach (var size in options.Sizes)
        {
            isGood = isGood && await RunAsync(size, options.Length / options.Sizes.Length);
        }

        output.WriteLine();
        _statistics.Print(output);
        output.WriteLine($"violations: {(isGood ? "0" : "see above")}; seed {options.Seed}");
        return isGood;
    }

    private async Task<bool> RunAsync(int size, TimeSpan length)
    {
        var directory = Directory.CreateTempSubdirectory("kv-torture-").FullName;
        bool isGood;
        using (var cluster = await Cluster.StartAsync(size, directory, options.Etcds > 0))
        {
            foreach (var member in cluster.Members[..(options.Etcds > 0 ? size - options.Etcds : 0)])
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
        using var samples = new ResourceSamples();
        var random = new Random(options.Seed + cluster.Members.Length);
        Round? last = null;
        var begun = Stopwatch.GetTimestamp();
        while (length - Stopwatch.GetElapsedTime(begun) is var left && left > TimeSpan.Zero)
        {
            var round = new Round(cluster, random, left < RoundLength ? left : RoundLength, options.IsEndurance ? 0 : null, last);
            await round.RunAsync();
            last = round;
            _statistics.Add(round);
            output.WriteLine(
                $"{DateTime.UtcNow:HH:mm:ss} {cluster.Members.Length} members, round {_statistics.Rounds}: {round.Faults.Count} faults, {round.History.Operations.Count:n0} operations, {round.Violations.Count} violations");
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
