// Compares two responses after removing inherent and intentional differences.
using Differential.Model;
using Differential.Play;

namespace Differential.Equality;

internal sealed class Comparer(Pair pair)
{
    /// <summary>How often each accepted difference explained a whole response.</summary>
    public Dictionary<AcceptedDifference, int> Met { get; } = [];

    /// <summary>Describes the difference between two responses to a step; null if they are equal.</summary>
    public string? Difference(Step step, Answer ours, Answer theirs)
    {
        Neutralise(ours, pair.Ours);
        Neutralise(theirs, pair.Theirs);
        if (ours == theirs)
        {
            return null;
        }

        foreach (var accepted in AcceptedDifferences.All)
        {
            if (accepted.Covers?.Invoke(step, ours, theirs) == true)
            {
                Met[accepted] = Met.GetValueOrDefault(accepted) + 1;
                return null;
            }
        }

        return $"  {pair.Ours.Name}: {ours}\n  {pair.Theirs.Name}:   {theirs}";
    }

    private static void Neutralise(Answer answer, Side side)
    {
        if (answer.Message is null)
        {
            return;
        }

        Neutral.Apply(answer.Message, side);
        foreach (var accepted in AcceptedDifferences.All)
        {
            accepted.Clear?.Invoke(answer.Message);
        }
    }
}
