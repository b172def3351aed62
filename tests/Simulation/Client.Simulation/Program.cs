using System.Diagnostics;
using System.Globalization;

namespace Kv.ClientSimulation;

/// <summary>Runs more seeds than the test suite does.</summary>
internal static class Program
{
    private const string Usage = """
        usage: scripts/simulate.sh --client [--tasks] [--seeds N] [--from S] [--threads T] [--lines L]
          --tasks       the clients share a scheduled task, and are killed
          --seeds N     number of seeds to run (default 1000)
          --from S      first seed (default 1)
          --threads T   number of seeds to run in parallel (default: one per processor)
          --lines L     trace lines to show if a single seed fails (default 120)
        """;

    public static int Main(string[] words)
    {
        if (Harness.XunitProgram.IsRequested(words))
        {
            return Harness.XunitProgram.Run(words);
        }

        var hasTasks = words.Contains("--tasks");
        if (Parse([.. words.Where(word => word is not ("simulate" or "--tasks"))]) is not { } options)
        {
            Console.Error.WriteLine(Usage);
            return 2;
        }

        var (from, count) = ((ulong)options["--from"], options["--seeds"]);
        var (clock, gate) = (Stopwatch.StartNew(), new Lock());
        var (failures, acquisitions, simulated) = (0, 0L, TimeSpan.Zero);
        Seeds.Run(from, count, options["--threads"], Report, hasTasks);
        if (count == 1 && failures == 1)
        {
            var trace = Seeds.RunOne(from, hasTasks, isTraced: true).Trace;
            Console.WriteLine(string.Join('\n', trace.TakeLast(options["--lines"])));
        }

        Console.WriteLine($"{count} seeds, {failures} failed, in {clock.Elapsed.TotalSeconds:F1} s: "
            + $"{simulated.TotalHours:F1} simulated hours, {acquisitions} locks acquired");
        return failures == 0 ? 0 : 1;

        void Report(ulong seed, Outcome outcome)
        {
            lock (gate)
            {
                simulated += outcome.Time;
                acquisitions += outcome.Acquisitions;
                if (outcome.Violation is { } violation)
                {
                    failures++;
                    Console.WriteLine(Seeds.Explain(seed, violation, hasTasks));
                }
            }
        }
    }

    /// <summary>Returns null if the command line is invalid.</summary>
    private static Dictionary<string, int>? Parse(string[] words)
    {
        var options = new Dictionary<string, int>
        {
            ["--seeds"] = 1000,
            ["--from"] = 1,
            ["--threads"] = Environment.ProcessorCount,
            ["--lines"] = 120,
        };
        foreach (var pair in words.Chunk(2))
        {
            if (pair is not [var name, var text] || !options.ContainsKey(name)
                || !int.TryParse(text, CultureInfo.InvariantCulture, out var number) || number < 1)
            {
                return null;
            }

            options[name] = number;
        }

        return options;
    }
}
