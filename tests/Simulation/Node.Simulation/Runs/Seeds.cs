// Runs many seeds in parallel. Each run has one thread and shares nothing with the others.
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Kv.Simulation.Checkers;
using Kv.Simulation.Time;

namespace Kv.Simulation.Runs;

internal static class Seeds
{
    /// <summary>Runs seeds. Returns the sum of all counts, and the results that violate a rule.</summary>
    /// <param name="onFailed">Called immediately for each seed that violates a rule.</param>
    public static (Statistics Total, IReadOnlyList<RunResult> Failed) RunAll(
        IEnumerable<SwarmOptions> seeds, int threads, Action<RunResult>? onFailed = null)
    {
        var total = new Statistics();
        var failed = new ConcurrentBag<RunResult>();
        // Seeds differ so much in length that chunks would leave threads idle.
        var oneByOne = Partitioner.Create(seeds, EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(oneByOne, new ParallelOptions { MaxDegreeOfParallelism = threads }, seed =>
        {
            var result = Simulator.Run(seed);
            lock (total)
            {
                total.Add(result.Statistics);
            }

            if (result.Broken is not null)
            {
                failed.Add(result);
                onFailed?.Invoke(result);
            }
        });
        return (total, [.. failed.OrderBy(result => result.Swarm.Seed)]);
    }

    /// <summary>Runs the seeds of the command line until they are done or SIGTERM arrives, and prints the result.
    /// Returns the exit code.</summary>
    public static int Print(Arguments arguments)
    {
        var isStopped = false;
        using var stop = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => isStopped = signal.Cancel = true);
        var watch = Stopwatch.StartNew();
        var seeds = Enumerable.Range(0, arguments.Seeds).TakeWhile(_ => !isStopped)
            .Select(i => arguments.OptionsOf(arguments.From + (ulong)i));
        var (total, failed) = RunAll(
            seeds, arguments.Threads, result => Console.WriteLine($"seed {result.Swarm.Seed}: {result.Broken!.Message}"));
        if (failed.Count > 0)
        {
            Console.WriteLine(Simulator.Explain(failed[0].Swarm, arguments.Lines));
        }

        if (arguments.Recording is { } directory)
        {
            var swarm = failed.Count > 0 ? failed[0].Swarm : arguments.OptionsOf(arguments.From);
            Simulator.Run(swarm, recording: directory);
            Console.WriteLine($"seed {swarm.Seed} was recorded in {directory}; to replay it: kvnode replay {directory}");
        }

        var minutes = watch.Elapsed.TotalMinutes;
        Console.WriteLine(total);
        Console.WriteLine(
            $"{total.Runs} seeds from {arguments.From} in {watch.Elapsed.TotalSeconds:F1} s: {total.Runs / minutes:F0} seeds and "
            + $"{total.Time / (double)VirtualTime.Second / 3600 / minutes:F1} simulated hours a minute; {failed.Count} violations");
        return failed.Count == 0 ? 0 : 1;
    }
}
