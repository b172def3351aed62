// Runs programs such as the commands of kvnode to completion and reads their output.

using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal static class NodeTool
{
    private const string Speaker = "kvnode: ";
    public const string WarningStart = Speaker + "warning: ";
    private const string PointStart = Speaker + "read ";

    /// <summary>Runs the program to completion and returns its output.</summary>
    /// <exception cref="KvNodeException">The program could not be started or failed. The exception has this error id and the
    /// program's message.</exception>
    public static async Task<ToolOutput> RunAsync(
        string program, IEnumerable<string> arguments, string errorId, CancellationToken stop)
    {
        using var process = Start(program, arguments);
        using var killing = stop.Register(() => ProcessTree.Kill(process));
        var output = process.StandardOutput.ReadToEndAsync();
        var lines = (await process.StandardError.ReadToEndAsync().ConfigureAwait(false)).Split('\n');
        var text = await output.ConfigureAwait(false);
        process.WaitForExit();
        stop.ThrowIfCancellationRequested();
        var warnings = lines.ToLookup(static line => line.StartsWith(WarningStart, StringComparison.Ordinal));
        return process.ExitCode == 0
            ? new ToolOutput(text, [.. After(WarningStart)], After(PointStart).FirstOrDefault())
            : throw new KvNodeException(
                errorId, ErrorCategory.InvalidData, Message(program, string.Join("\n", warnings[false]).Trim(), process.ExitCode));

        IEnumerable<string> After(string start) =>
            lines.Where(line => line.StartsWith(start, StringComparison.Ordinal)).Select(line => line.Substring(start.Length).Trim());
    }

    private static Process Start(string program, IEnumerable<string> arguments)
    {
        try
        {
            var (file, quoted) = ArgumentText.ForStart([.. NodeProgram.CommandLine(program, arguments)]);
            return Process.Start(new ProcessStartInfo(file, quoted)
            {
                UseShellExecute = false,
                CreateNoWindow = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.UTF8,
                StandardErrorEncoding = Encoding.UTF8,
            }) ?? throw new IOException("the process did not start");
        }
        catch (Exception exception) when (exception is Win32Exception or IOException)
        {
            throw NodeProcess.NotStarted(program, exception);
        }
    }

    private static string Message(string program, string errors, int code) => errors.Length == 0
        ? FormattableString.Invariant($"{Path.GetFileName(program)} exited with code {code}.")
        : errors.StartsWith(Speaker, StringComparison.Ordinal) ? errors.Substring(Speaker.Length) : errors;
}

/// <summary>What a program printed.</summary>
/// <param name="Point">The revision and time that kvnode backup keys has read; null for other
/// commands.</param>
internal sealed record ToolOutput(string Text, string[] Warnings, string? Point);
