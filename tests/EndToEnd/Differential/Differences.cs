// Plays the sequence of a seed. If the servers differ, shortens the sequence and reports it.
using System.Text;
using Differential.Equality;
using Differential.Generate;
using Differential.Model;
using Differential.Shrink;

namespace Differential;

/// <summary>The result of one seed.</summary>
/// <param name="Report">The difference with its seed and sequence; null if there is none.</param>
/// <param name="Kinds">The number of steps of each kind.</param>
/// <param name="Met">The accepted differences that occurred.</param>
internal sealed record Differences(
    string? Report,
    IReadOnlyDictionary<string, int> Kinds,
    IReadOnlyDictionary<AcceptedDifference, int> Met)
{
    private const int StepsShownMax = 60;

    /// <summary>Plays this number of steps of a seed.</summary>
    public static async Task<Differences> FindAsync(ulong seed, int count, TimeSpan shrinkLimit, bool hasUsers = false)
    {
        var steps = Generator.Steps(seed, count, hasUsers).ToList();
        var result = await RunResult.OfAsync(steps);
        var played = steps.Take(result.Played).ToList();
        var kinds = played.CountBy(step => step.Kind).ToDictionary();
        var report = result.Difference is null ? null : await ReportAsync(seed, played, result.Difference, shrinkLimit);
        return new Differences(report, kinds, result.Met);
    }

    private static async Task<string> ReportAsync(
        ulong seed, List<Step> played, string difference, TimeSpan shrinkLimit)
    {
        var text = new StringBuilder($"seed {seed}, step {played.Count}: kvnode and etcd differ\n");
        text.Append("  ").AppendLine(Describe.Step(played[^1])).AppendLine(difference);
        var shrinker = new Shrinker(shrinkLimit);
        var steps = await shrinker.ShrinkAsync(played);
        text.AppendLine(
            shrinker.Difference is null
                ? "the difference could not be reproduced; the last steps were"
                : $"shortened to {steps.Count} steps");
        foreach (var step in steps.TakeLast(StepsShownMax))
        {
            text.Append("  ").AppendLine(Describe.Step(step));
        }

        return text.AppendLine(shrinker.Difference).ToString();
    }
}
