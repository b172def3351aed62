using System.Text.RegularExpressions;

namespace Fuzz;

/// <summary>An input for which a parser fails. Findings with the same type and place of failure are duplicates.</summary>
/// <param name="Key">Identifies the cause.</param>
/// <param name="Input">The input.</param>
/// <param name="Text">A description of the failure.</param>
internal sealed partial record Finding(string Key, byte[] Input, string Text)
{
    /// <summary>Creates the finding for an exception.</summary>
    public static Finding Of(byte[] input, Exception problem)
    {
        var frame = (problem.StackTrace ?? "").Split('\n')
            .FirstOrDefault(line => line.Contains(" Kv.", StringComparison.Ordinal))?.Trim() ?? "";
        return new Finding($"{problem.GetType().Name} {Shape(problem.Message)} {Line().Replace(frame, "")}", input, problem.ToString());
    }

    /// <summary>Removes the parts of a message that depend on the input.</summary>
    public static string Shape(string message) => Peculiar().Replace(message, "#");

    [GeneratedRegex("\"[^\"]*\"|'[^']*'|[0-9A-Fa-f]*[0-9][0-9A-Fa-f]*")]
    private static partial Regex Peculiar();

    [GeneratedRegex(" in .*$")]
    private static partial Regex Line();
}
