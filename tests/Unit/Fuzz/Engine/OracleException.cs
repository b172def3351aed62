namespace Fuzz;

/// <summary>A parser accepted an input, but its result is wrong.</summary>
internal sealed class OracleException(string message) : Exception(message)
{
    /// <summary>Throws an exception unless a condition for the result holds.</summary>
    public static void Require(bool holds, string message)
    {
        if (!holds)
        {
            throw new OracleException(message);
        }
    }
}
