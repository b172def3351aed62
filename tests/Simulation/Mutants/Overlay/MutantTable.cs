// Searches for planted bugs, each of which must violate a rule. The number of seeds needed shows how sensitive the
// simulators are. Bugs of the Raft core are also searched for with Raft cores alone.
using System.Collections.Concurrent;
using System.Diagnostics;
using Kv.Core;
using Kv.PlantedBugs;

namespace Kv.Simulation.Runs;

internal static class MutantTable
{
    /// <summary>Adds <c>--mutants</c> to the simulator's command line.</summary>
    public static int Main(string[] words) =>
        words.Contains("--mutants") && Arguments.Parse([.. words.Where(word => word != "--mutants")]) is { } arguments
            ? Print(arguments)
            : Program.Main(words);

    public static SwarmOptions OptionsOf(Bug bug, ulong seed) => bug.Simulator switch
    {
        SimulatorKind.Etcd => SwarmOptions.OfEtcd(seed),
        SimulatorKind.Join => SwarmOptions.OfJoin(seed),
        SimulatorKind.Secrets => SwarmOptions.OfSecrets(seed),
        _ => SwarmOptions.Of(seed),
    };

    /// <summary>Searches for a bug with whole nodes, including etcd members if the bug affects only these. Returns the first seed
    /// that finds it and the violated rule; null if there is none.</summary>
    /// <param name="seedsMax">The number of seeds to try.</param>
    /// <param name="from">The first seed to try.</param>
    public static (int Seed, string Rule)? Find(Bug bug, int seedsMax, int from = 1) =>
        Find(bug, seedsMax, from, seed => Simulator.Run(OptionsOf(bug, seed)).Broken?.Message);

    /// <summary>Searches for a bug with Raft cores alone.</summary>
    /// <inheritdoc cref="Find(Bug, int, int)"/>
    private static (int Seed, string Rule)? FindInCore(Bug bug, int seedsMax, int from = 1) =>
        Find(bug, seedsMax, from, seed => Core.Simulation.Simulator.run(seed).Failure is { IsSome: true } failure
            ? $"{failure.Value.Rule}: {failure.Value.Message}"
            : null);

    /// <summary>Searches for all bugs, one after another, or for the one named. Returns the exit code.</summary>
    private static int Print(Arguments arguments)
    {
        var missed = 0;
        Console.WriteLine($"{"bug",-28}{"nodes",8}{"cores",8}{"seconds",9}  found as");
        var all = Bug.All.Where(
            bug => bug.Simulator is not (SimulatorKind.None or SimulatorKind.Clients or SimulatorKind.Tasks
                or SimulatorKind.Unit));
        foreach (var bug in Mutants.Active is { } name ? [Bug.Named(name)] : all)
        {
            var watch = Stopwatch.StartNew();
            var found = Find(bug, arguments.Seeds);
            var isOfCore = bug.Hunks.All(hunk => hunk.File.StartsWith("Core.FSharp/Raft/", StringComparison.Ordinal));
            var inCore = isOfCore ? FindInCore(bug, arguments.Seeds) : null;
            missed += found is null && inCore is null ? 1 : 0;
            var rule = (found ?? inCore)?.Rule.Split('\n')[0] ?? $"not found in {arguments.Seeds} seeds";
            Console.WriteLine(
                $"{bug.Name,-28}{found?.Seed.ToString() ?? "-",8}{inCore?.Seed.ToString() ?? "-",8}{watch.Elapsed.TotalSeconds,9:F1}  "
                + rule[..Math.Min(rule.Length, 100)]);
        }

        return missed == 0 ? 0 : 1;
    }

    /// <summary>Runs several seeds at a time. The lowest one that finds the bug counts.</summary>
    private static (int Seed, string Rule)? Find(Bug bug, int seedsMax, int from, Func<ulong, string?> run)
    {
        var found = new ConcurrentDictionary<int, string>();
        Mutants.Active = bug.Name;
        try
        {
            var seeds = Partitioner.Create(Enumerable.Range(from, seedsMax), EnumerablePartitionerOptions.NoBuffering);
            Parallel.ForEach(seeds, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (seed, loop) =>
            {
                if (run((ulong)seed) is { } rule)
                {
                    found[seed] = rule;
                    loop.Break();
                }
            });
        }
        finally
        {
            Mutants.Active = null;
        }

        return found.IsEmpty ? null : (found.Keys.Min(), found[found.Keys.Min()]);
    }
}
