using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Finds the script file or program of a task without running any of it.</summary>
internal static class TaskFile
{
    /// <exception cref="TaskNotStartedException">This machine cannot run the file.</exception>
    public static CommandInfo Find(SessionState session, string path)
    {
        try
        {
            var file = session.InvokeCommand.GetCommand(
                path, CommandTypes.ExternalScript | CommandTypes.Application);
            if (file is ExternalScriptInfo)
            {
                // Creating the command checks the syntax, the execution policy and #Requires.
                LeasedScript.Compose([[file]]).Dispose();
            }

            return file switch
            {
                null => throw new TaskNotStartedException(
                    $"'{path}' was not found. Give its path, such as ./name for the current folder."),
                ApplicationInfo program when !IsExecutable(program.Path) =>
                    throw new TaskNotStartedException($"'{program.Path}' is not an executable file."),
                _ => file,
            };
        }
        catch (Exception problem) when (
            problem is (RuntimeException and not PipelineStoppedException)
                or IOException or UnauthorizedAccessException)
        {
            throw new TaskNotStartedException(Describe(path, problem), problem);
        }
    }

    /// <summary>The message of a syntax error quotes the script, which may contain a password.</summary>
    private static string Describe(string path, Exception problem) =>
        (problem as ParseException)?.Errors?.FirstOrDefault() is { } first
            ? FormattableString.Invariant(
                $"'{path}' has a syntax error in line {first.Extent.StartLineNumber}: {first.Message}")
            : problem.Message;

    /// <summary>PowerShell would open any other file as a document, and report success.</summary>
    private static bool IsExecutable(string path) => NodeProcess.IsWindows
        ? (Environment.GetEnvironmentVariable("PATHEXT") ?? "").Split(';')
            .Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase)
        : UnixNative.Access(Encoding.UTF8.GetBytes($"{path}\0"), UnixNative.MayExecute) == 0;
}
