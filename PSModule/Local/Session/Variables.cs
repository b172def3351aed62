namespace Kv.PowerShell.Local;

/// <summary>Reads the environment variables that configure a connection.</summary>
internal static class Variables
{
    /// <summary>Returns null if the variable is unset or blank.</summary>
    public static string? ValueOf(string name, Func<string, string?> environment) =>
        environment(name) is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;
}
