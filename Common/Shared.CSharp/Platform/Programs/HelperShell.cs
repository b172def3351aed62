// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Diagnostics;

namespace Kv.Common.Platform.Programs;

/// <summary>Prepares a small process on Unix that accompanies the programs of a lock. A shell starts within a
/// millisecond, and has a name that commands such as "pkill -f kvctl" do not match.</summary>
internal static class HelperShell
{
    /// <summary>The shell gets pipes for its input and output, and no variable except for the PATH.</summary>
    /// <param name="script">Must contain no double quote that follows a backslash.</param>
    public static ProcessStartInfo Prepare(string script)
    {
        // A build on Windows may have its own line ends in the script.
        var quoted = script.Replace("\r", "").Replace("\"", "\\\"");
        var start = new ProcessStartInfo("/bin/sh", $"-c \"{quoted}\"")
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = "/",
        };
        start.Environment.Clear();
        var path = Environment.GetEnvironmentVariable("PATH");
        start.Environment["PATH"] = $"/usr/bin:/bin:{path}".TrimEnd(':');
        return start;
    }
}
