using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.PlantedBugs;

public enum SimulatorKind
{
    Nodes,

    /// <summary>Whole nodes, some of which act as etcd members.</summary>
    Etcd,

    /// <summary>Whole nodes that start with --join.</summary>
    Join,

    /// <summary>Whole nodes whose clients use secrets.</summary>
    Secrets,

    /// <summary>Raft alone, for bugs that whole nodes hide because of additional checks, or reveal only rarely.</summary>
    Cores,

    /// <summary>The client core and a model of a cluster.</summary>
    Clients,

    /// <summary>Clients that share a scheduled task, and a model of a cluster.</summary>
    Tasks,

    /// <summary>A unit test of the core, for code that no simulator checks. The rule is the test's
    /// name.</summary>
    Unit,

    /// <summary>Only the exhaustive checker must find the bug.</summary>
    None,
}

/// <summary>A file in the folder Bugs.</summary>
/// <param name="Simulator">The simulator that must find the bug.</param>
/// <param name="Rule">The rule that the bug must violate; empty for any.</param>
/// <param name="FirstSeed">Saves time if earlier seeds are known not to find the bug.</param>
public sealed record Bug(string Name, SimulatorKind Simulator, string Rule, int FirstSeed, IReadOnlyList<Hunk> Hunks)
{
    public static IReadOnlyList<Bug> All => [.. typeof(Bug).Assembly.GetManifestResourceNames().Order().Select(Named)];

    /// <summary>The scenario in which the exhaustive checker must find the bug, and the violated rule; empty outside the core.</summary>
    public IReadOnlyList<string> Exhaustive { get; private init; } = [];

    public string NotFoundMessage =>
        $"{Name} was not found from seed {FirstSeed}; to search further: scripts/simulate.sh --mutants --mutant {Name} --seeds 3000";

    public static Bug Named(string name)
    {
        using var reader = new StreamReader(typeof(Bug).Assembly.GetManifestResourceStream(name)!);
        var text = reader.ReadToEnd();
        string? Field(string key) => Regex.Match(text, $"(?m)^{key}: (.+)$") is { Success: true } line ? line.Groups[1].Value : null;
        return new Bug(
            name,
            Enum.Parse<SimulatorKind>(Field("Simulator") ?? throw new InvalidDataException($"{name}.patch names no simulator"), ignoreCase: true),
            Field("Rule") ?? "",
            int.Parse(Field("First seed") ?? "1", CultureInfo.InvariantCulture),
            Hunk.Parse($"{name}.patch", text))
        {
            Exhaustive = Field("Exhaustive")?.Split(' ') ?? [],
        };
    }
}
