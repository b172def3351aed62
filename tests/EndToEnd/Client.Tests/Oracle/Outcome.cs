namespace Kv.Client.Tests.Oracle;

/// <summary>The result of one script with one release.</summary>
/// <param name="Ending">The error that has ended the script; null if the script has reached its end.</param>
/// <param name="Errors">The errors after which the script has continued.</param>
internal sealed record Outcome(string? Ending, string[] Errors)
{
    /// <summary>The content of each key and file. The name of a file begins with <c>./</c>.</summary>
    public Dictionary<string, string> State { get; init; } = [];

    public string AllErrors => string.Join('\n', Errors.Append(Ending)).Trim();

    /// <summary>Returns the names of the keys and files that differ, in order.</summary>
    public string[] DifferencesFrom(Outcome other) =>
    [
        .. State.Keys.Union(other.State.Keys)
            .Where(name => State.GetValueOrDefault(name) != other.State.GetValueOrDefault(name))
            .Order(StringComparer.Ordinal),
    ];
}
