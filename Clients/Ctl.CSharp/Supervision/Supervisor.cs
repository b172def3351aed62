using Microsoft.Win32.SafeHandles;

namespace Kv.Ctl.Supervision;

/// <summary>A program to supervise.</summary>
/// <param name="Words">The program and its arguments.</param>
/// <param name="Variables">The changes to kvctl's environment. A null removes a variable.</param>
internal sealed record Supervised(string[] Words, IReadOnlyDictionary<string, string?> Variables)
{
    /// <summary>On Linux, the time between SIGTERM and SIGKILL after a loss, or after kvctl was
    /// killed.</summary>
    public TimeSpan Grace { get; init; } = Supervisor.GraceMax;

    /// <summary>On Linux, replaces the program's standard output.</summary>
    public SafeFileHandle? Output { get; init; }

    /// <summary>Null if kvctl only turns SIGTERM and SIGHUP into the end of the program.</summary>
    public ProgramSignals? Signals { get; init; }
}

/// <summary>Runs a program so that kvctl can end it with all its descendants.</summary>
internal static class Supervisor
{
    /// <summary>The time between SIGTERM and SIGKILL in an orderly stop.</summary>
    public static readonly TimeSpan CleanupTime = TimeSpan.FromSeconds(10);

    /// <summary>A process of another user, or one that waits for a disk, can outlast being killed.</summary>
    public static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(10);

    /// <summary>After a lock's key is deleted, the next holder may already be running.</summary>
    public static readonly TimeSpan GraceMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns the time between the loss of a claim and the end of its program. Half of the time
    /// until the lease ends remains for SIGKILL.</summary>
    public static TimeSpan GraceOf(Claim claim)
    {
        var life = claim.Keeper!.TimeToLive;
        return Durations.Min((life - LeaseState.SafeLife(life)) / 2, GraceMax);
    }

    /// <summary>Returns the program's exit code.</summary>
    /// <param name="lost">Ends the program and its descendants within its grace.</param>
    /// <param name="stop">Also ends them, but on Linux they get the <see cref="CleanupTime"/>.</param>
    /// <exception cref="TaskNotStartedException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(Supervised program, CancellationToken lost, CancellationToken stop)
    {
        if (OperatingSystem.IsLinux())
        {
            return await ProgramGuard.RunAsync(program, lost, stop);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(lost, stop);
        if (OperatingSystem.IsWindows())
        {
            return await LockJob.RunAsync(program.Words, program.Variables, end.Token);
        }

        using var process =
            Starting(() => Subprocess.Start(program.Words, program.Variables, hasInput: true));
        program.Signals?.OnProcess(process.Id);
        program.Signals?.Target = signal => _ = ProgramSignals.Kill(process.Id, signal);
        try
        {
            return await Subprocess.WaitAsync(process, end.Token);
        }
        finally
        {
            program.Signals?.Target = null;
        }
    }

    /// <summary>Runs the steps up to the start of a program.</summary>
    /// <exception cref="TaskNotStartedException">A step has failed, so nothing has run.</exception>
    public static T Starting<T>(Func<T> start)
    {
        try
        {
            return start();
        }
        catch (CtlException problem)
        {
            throw new TaskNotStartedException(problem.Message, problem);
        }
    }
}
