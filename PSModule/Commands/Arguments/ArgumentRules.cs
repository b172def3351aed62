using System.Collections.Concurrent;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>An attribute by which a cmdlet checks an argument itself. An error of PowerShell's own
/// validation would end only the statement, so the script would continue without the command.</summary>
internal interface IArgumentRule
{
    /// <summary>Returns the rest of a sentence that begins with the parameter's name; null for a valid
    /// argument. A rule accepts unknown types, because a script block computes its argument later.</summary>
    string? FindProblem(object? argument);
}

/// <summary>Applies the rules of a cmdlet's parameters.</summary>
internal static class ArgumentRules
{
    public const string Empty = "is empty. Check that its variable is set";

    private static readonly ConcurrentDictionary<(Type Cmdlet, string Name), IArgumentRule[]> Known = new();

    /// <summary>Returns the error for the first invalid argument; null if all are valid.</summary>
    public static KvValueException? FindProblem(Type cmdlet, Dictionary<string, object> arguments)
    {
        foreach (var argument in arguments)
        {
            foreach (var rule in Known.GetOrAdd((cmdlet, argument.Key), Read))
            {
                if (rule.FindProblem(KvValue.Plain(argument.Value)) is { } problem)
                {
                    return KvValueException.InvalidArgument($"-{argument.Key} {problem}.");
                }
            }
        }

        return null;
    }

    /// <summary>A common parameter, such as -Verbose, has no property.</summary>
    private static IArgumentRule[] Read((Type Cmdlet, string Name) parameter)
    {
        var attributes = parameter.Cmdlet.GetProperty(parameter.Name)?.GetCustomAttributes(inherit: false);
        return [.. attributes?.OfType<IArgumentRule>() ?? []];
    }
}
