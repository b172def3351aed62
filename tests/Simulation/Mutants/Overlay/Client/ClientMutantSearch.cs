using Kv.Client.Core;
using Kv.PlantedBugs;

namespace Kv.ClientSimulation;

/// <summary>Searches for the planted bugs of the client core.</summary>
internal static class ClientMutantSearch
{
    /// <summary>Any change of the core moves the seeds that find a bug. A search ends at the first of them,
    /// so a high limit costs time only if a bug is missed.</summary>
    private const int SeedsMax = 5_000;

    public static IEnumerable<Bug> Bugs =>
        Bug.All.Where(bug => bug.Simulator is SimulatorKind.Clients or SimulatorKind.Tasks);

    public static string? ViolationOf(Bug bug, ulong seed) =>
        Seeds.RunOne(seed, hasTasks: bug.Simulator == SimulatorKind.Tasks).Violation;

    /// <summary>Adds <c>--mutants</c> to the simulator's command line.</summary>
    public static int Main(string[] words) => words.Contains("--mutants") ? Print() : Program.Main(words);

    /// <summary>Returns the first seed that violates the bug's rule; null if there is none.</summary>
    public static ulong? Find(Bug bug)
    {
        ClientMutants.Active = bug.Name;
        try
        {
            var seeds = Enumerable.Range(bug.FirstSeed, SeedsMax).Select(seed => (ulong?)seed);
            return seeds.FirstOrDefault(Finds);
        }
        finally
        {
            ClientMutants.Active = null;
        }

        bool Finds(ulong? seed) =>
            ViolationOf(bug, seed!.Value)?.StartsWith(bug.Rule, StringComparison.Ordinal) == true;
    }

    /// <summary>Searches for all bugs, or for the one named. Returns the exit code.</summary>
    private static int Print()
    {
        var missed = 0;
        Console.WriteLine($"{"bug",-28}{"seed",6}  rule");
        foreach (var bug in ClientMutants.Active is { } name ? [Bug.Named(name)] : Bugs)
        {
            var seed = Find(bug);
            missed += seed is null ? 1 : 0;
            Console.WriteLine($"{bug.Name,-28}{seed?.ToString() ?? "-",6}  {bug.Rule}");
        }

        return missed == 0 ? 0 : 1;
    }
}
