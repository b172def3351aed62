// Runs one sequence with a new pair of servers up to the first difference.
using Differential.Equality;
using Differential.Model;
using Differential.Play;

namespace Differential.Shrink;

/// <summary>The result of a sequence.</summary>
/// <param name="Played">The played steps, including the last one.</param>
/// <param name="Difference">The difference during or after the last step; null if there is none.</param>
/// <param name="Met">The accepted differences that occurred.</param>
internal sealed record RunResult(
    int Played, string? Difference, IReadOnlyDictionary<AcceptedDifference, int> Met)
{
    /// <summary>Plays steps to a new pair of servers.</summary>
    public static async Task<RunResult> OfAsync(IEnumerable<Step> steps, Func<Task<Pair>>? start = null)
    {
        await using var pair = await (start ?? Pair.StartAsync)();
        var player = new Player(pair);
        var played = 0;
        foreach (var step in steps)
        {
            played++;
            if (await player.PlayAsync(step) is { } difference)
            {
                return new RunResult(played, difference, player.Met);
            }
        }

        return new RunResult(played, await player.EndAsync(), player.Met);
    }
}
