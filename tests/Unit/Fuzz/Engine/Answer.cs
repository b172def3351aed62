namespace Fuzz;

/// <summary>The result of a parser for an input.</summary>
/// <param name="IsAccepted">Whether the input was accepted.</param>
/// <param name="Shape">The kind of result. Inputs with a new kind are kept and mutated further.</param>
internal readonly record struct Answer(bool IsAccepted, string Shape)
{
    public static Answer Accepted(string shape = "") => new(true, shape);

    /// <summary>The parser refused the input with a documented error.</summary>
    public static Answer Refused(string message) => new(false, message);
}
