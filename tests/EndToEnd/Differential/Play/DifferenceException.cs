namespace Differential.Play;

/// <summary>A difference other than unequal responses: one server does not respond, or its response is invalid.</summary>
internal sealed class DifferenceException(string message) : Exception(message);
