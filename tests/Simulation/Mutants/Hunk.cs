namespace Kv.PlantedBugs;

/// <summary>A hunk of a unified diff. Unlike the patch program, this applies hunks of different patches to the same place, and
/// never guesses a position.</summary>
/// <param name="Patch">The name of the patch, for errors.</param>
/// <param name="Lines">Each starts with a space, + or -.</param>
public sealed record Hunk(string Patch, string File, IReadOnlyList<string> Lines)
{
    public static IReadOnlyList<Hunk> Parse(string patch, string text) =>
    [
        .. from file in text.TrimEnd('\n').Split("\n--- a/").Skip(1)
           from hunk in file.Split("\ndiff ")[0].Split("\n@@").Skip(1)
           select new Hunk(patch, file.Split('\n')[0], [.. hunk.Split('\n').Skip(1).Select(line => line.PadRight(1))]),
    ];

    /// <summary>Applies hunks that were all written for the original text.</summary>
    /// <exception cref="InvalidDataException">A hunk does not apply.</exception>
    public static string Apply(string original, IEnumerable<Hunk> hunks)
    {
        var lines = original.Split('\n');
        var added = new string?[lines.Length];
        var removed = new HashSet<int>();
        foreach (var hunk in hunks)
        {
            var at = hunk.PositionIn(lines);
            foreach (var line in hunk.Lines)
            {
                switch (line[0])
                {
                    case '+':
                        added[at] += line[1..] + "\n";
                        break;
                    case '-' when !removed.Add(at):
                        throw hunk.Failure("another patch removes the same line");
                    default:
                        at++;
                        break;
                }
            }
        }

        return string.Concat(lines.Select((line, at) => added[at] + (removed.Contains(at) ? "" : line + "\n")))[..^1];
    }

    private int PositionIn(string[] lines)
    {
        string[] context = [.. Lines.Where(line => line[0] != '+').Select(line => line[1..])];
        int[] positions = [.. Enumerable.Range(0, lines.Length).Where(at => lines.AsSpan(at).StartsWith(context))];
        return positions is [var only] ? only : throw Failure($"its context occurs {positions.Length} times instead of once");
    }

    private InvalidDataException Failure(string reason) => new($"{Patch} does not apply to {File}: {reason}; update it in tests/Simulation/Mutants/Bugs");
}
