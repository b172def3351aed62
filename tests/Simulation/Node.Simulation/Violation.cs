namespace Kv.Simulation;

/// <summary>Thrown by a checker when a rule is violated.</summary>
internal sealed class Violation(string rule, string message) : Exception($"{rule}: {message}")
{
    public string Rule { get; } = rule;
}
