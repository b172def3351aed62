using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using Kv.Common.Platform.Programs;
using Microsoft.Win32.SafeHandles;

namespace Kv.Ctl.Supervision;

/// <summary>Runs the program of a lock in a job object, so that Windows ends the program and all its
/// descendants when kvctl is killed.</summary>
/// <remarks>KillOnParentExit would also end a service that the program has left running on purpose.</remarks>
[SupportedOSPlatform("windows")]
internal static class LockJob
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the program's exit code.</summary>
    /// <param name="end">Kills the program and its descendants.</param>
    /// <exception cref="TaskNotStartedException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string?> variables, CancellationToken end)
    {
        using var job = new JobObject();
        using var process = Supervisor.Starting(() => Start(program, variables, job));
        ProcessExitStatus status;
        using (end.Register(job.Kill))
        {
            status = await process.WaitForExitAsync(CancellationToken.None);
        }

        if (end.IsCancellationRequested)
        {
            await WaitUntilEmptyAsync(job);
        }
        else
        {
            job.Disarm();
        }

        return status.ExitCode;
    }

    private static SafeProcessHandle Start(
        string[] program, IReadOnlyDictionary<string, string?> variables, JobObject job)
    {
        var start = Subprocess.Prepare(program, variables);
        // The program must not start a child before it is in the job.
        start.StartSuspended = true;
        SafeProcessHandle? process = null;
        try
        {
            job.Arm();
            process = SafeProcessHandle.Start(start);
            job.Add(process);
            process.Resume();
            return process;
        }
        catch (Win32Exception problem)
        {
            process?.Kill();
            process?.Dispose();
            throw new CtlException(ExitCode.Error, $"cannot run {program[0]}: {problem.Message}", problem);
        }
    }

    /// <summary>The lock must not be released while a descendant is still ending.</summary>
    private static async Task WaitUntilEmptyAsync(JobObject job)
    {
        var clock = Stopwatch.StartNew();
        while (job.ProcessCount > 0)
        {
            if (clock.Elapsed >= Supervisor.KillLimit)
            {
                throw new CtlException(ExitCode.Error, "cannot stop all processes of the program");
            }

            job.Kill();
            await Task.Delay(PollInterval);
        }
    }
}
