namespace Harness;

/// <summary>Runs scripts in PowerShell 7.</summary>
internal static class Pwsh
{
    /// <summary>The statements that give a session long time limits.</summary>
    public static string TimeoutScript { get; } =
        File.ReadAllText(Path.Combine(DocsPage.Repository, "tests/Support/Harness/timeouts.ps1"));

    /// <summary>Returns the arguments for <c>dotnet</c> that run a script with the module. The script stops
    /// at its first error.</summary>
    public static string[] Arguments(string script) =>
    [
        "pwsh", "-NoProfile", "-Command", $"""
            $ErrorActionPreference = 'Stop'
            {TimeoutScript}
            Import-Module '{Path.Combine(Tools.Scripts, "../artifacts/Kv/Kv.psd1")}'
            {script}
            """,
    ];
}
