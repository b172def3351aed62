namespace Harness;

/// <summary>Runs scripts in PowerShell 7.</summary>
internal static class Pwsh
{
    /// <summary>Returns the arguments for <c>dotnet</c> that run a script with the module. The script stops at its first error.
    /// Connections get long time limits, because the module's own are too short for a busy machine.</summary>
    public static string[] Arguments(string script) =>
    [
        "pwsh", "-NoProfile", "-Command", $"""
            $ErrorActionPreference = 'Stop'
            $PSDefaultParameterValues['Connect-KvCluster:ConnectionTimeoutSeconds'] = 60
            $PSDefaultParameterValues['Connect-KvCluster:OperationTimeoutSeconds'] = 120
            Import-Module '{Path.Combine(Tools.Scripts, "../artifacts/Kv/Kv.psd1")}'
            {script}
            """,
    ];
}
