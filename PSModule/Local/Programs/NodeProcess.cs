// Starts node processes that outlive the shell and its Ctrl-C, with their output in a file. Identifies them later by more than
// their pid, and stops or kills them.

using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Runtime.InteropServices;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal static class NodeProcess
{
    // Starts a new session if setsid exists, so that the node receives no signals from the terminal. Otherwise it still ignores
    // interrupt and hang-up, like background commands of a shell. Prints the pid.
    private const string UnixLauncher =
        "log=$1; shift; trap '' HUP; "
        + "if command -v setsid >/dev/null 2>&1; then setsid \"$@\" >>\"$log\" 2>&1 </dev/null & "
        + "else \"$@\" >>\"$log\" 2>&1 </dev/null & fi; echo $!";

    public static bool IsWindows { get; } = RuntimeInformation.IsOSPlatform(OSPlatform.Windows);

    /// <summary>Starts the program with its output appended to the log file.</summary>
    /// <exception cref="KvNodeException">The process could not be started.</exception>
    public static NodeRecord Start(string program, IEnumerable<string> arguments, string logPath, string folder)
    {
        try
        {
            var words = NodeProgram.CommandLine(program, arguments);
            var pid = IsWindows ? StartOnWindows(words, logPath, folder) : StartOnUnix(words, logPath, folder);
            return new NodeRecord(pid, Identity(pid) ?? string.Empty);
        }
        catch (Exception exception) when (exception is Win32Exception or IOException or FormatException)
        {
            throw NotStarted(program, exception);
        }
    }

    public static KvNodeException NotStarted(string program, Exception cause) => new(
        KvErrorId.NodeStartFailed,
        ErrorCategory.OpenError,
        $"'{program}' could not be started: {cause.Message}",
        cause);

    public static bool IsAlive(NodeRecord record) =>
        Identity(record.Pid) is { } identity && string.Equals(identity, record.Identity, StringComparison.Ordinal);

    /// <summary>Requests a graceful shutdown, in which a leader transfers its leadership. On Windows this is not possible, so the
    /// process is killed.</summary>
    public static void RequestStop(NodeRecord record)
    {
        if (IsWindows)
        {
            Kill(record);
        }
        else
        {
            _ = UnixNative.Signal(record.Pid, UnixNative.Terminate);
        }
    }

    public static void Kill(NodeRecord record)
    {
        if (!IsWindows)
        {
            _ = UnixNative.Signal(record.Pid, UnixNative.KillNow);
            return;
        }

        // Kill the whole tree: the process is cmd.exe if a batch file or an earlier release started the node.
        using var kill = Run(ProgramPath.OfWindows("taskkill"), FormattableString.Invariant($"/PID {record.Pid} /T /F"), null);
        kill.WaitForExit();
    }

    private static int StartOnUnix(IEnumerable<string> command, string logPath, string folder)
    {
        var words = new[] { "-c", UnixLauncher, "kv-start", logPath }.Concat(command);
        using var shell = Run("/bin/sh", string.Join(" ", words.Select(ArgumentText.ForProcess)), folder);
        var pid = shell.StandardOutput.ReadToEnd().Trim();
        shell.WaitForExit();
        return int.Parse(pid, NumberStyles.None, CultureInfo.InvariantCulture);
    }

    private static int StartOnWindows(IEnumerable<string> command, string logPath, string folder)
    {
        var (program, arguments) = ArgumentText.ForStart([.. command]);
        return WindowsLauncher.Start(program, arguments, logPath, folder);
    }

    private static Process Run(string program, string arguments, string? folder) => Process.Start(
        new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            CreateNoWindow = true,
            RedirectStandardOutput = true,
            WorkingDirectory = folder ?? string.Empty,
        }) ?? throw new IOException($"{program} did not start");

    /// <summary>Returns a string that is unique to this process, or null if no process with this pid is running.</summary>
    private static string? Identity(int pid)
    {
        var status = FormattableString.Invariant($"/proc/{pid}/stat");
        if (RuntimeInformation.IsOSPlatform(OSPlatform.Linux))
        {
            try
            {
                return FromProcStat(File.ReadAllText(status));
            }
            catch (IOException)
            {
                return null;
            }
        }

        try
        {
            using var process = Process.GetProcessById(pid);
            return process.HasExited ? null : process.StartTime.ToUniversalTime().ToString("o", CultureInfo.InvariantCulture);
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Field 22 of /proc/pid/stat, the start time in ticks since boot; null for a process that has exited but was not
    /// reaped yet. Field 2 may contain spaces, so the fields are counted after it.</summary>
    /// <remarks>As long as other threads of the process (field 20) are still exiting, it holds its files and locks.</remarks>
    private static string? FromProcStat(string text)
    {
        var fields = text.Substring(text.LastIndexOf(')') + 2).Split(' ');
        var isOver = fields[0] is "X" || (fields[0] is "Z" && fields[17] is ("0" or "1"));
        return isOver ? null : fields[19];
    }
}
