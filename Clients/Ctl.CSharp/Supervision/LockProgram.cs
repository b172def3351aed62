using Microsoft.Win32.SafeHandles;

namespace Kv.Ctl.Supervision;

/// <summary>Runs a program that must end before a claim expires.</summary>
internal static class LockProgram
{
    /// <summary>The time between SIGTERM and SIGKILL while the lock is still held.</summary>
    public static readonly TimeSpan CleanupTime = TimeSpan.FromSeconds(10);

    /// <summary>A process of another user, or one that waits for a disk, can outlast being killed.</summary>
    public static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(10);

    /// <summary>After the lock's key is deleted, the next holder may already be running.</summary>
    private static readonly TimeSpan GraceMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns the program's exit code.</summary>
    /// <param name="lost">Ends the program and its descendants before the claim can expire.</param>
    /// <param name="stop">Also ends them, but on Linux they get the <see cref="CleanupTime"/>.</param>
    /// <param name="output">On Linux, replaces the program's standard output.</param>
    /// <exception cref="TaskNotStartedException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string> variables, Claim claim, CancellationToken lost,
        CancellationToken stop, SafeFileHandle? output = null)
    {
        if (OperatingSystem.IsLinux())
        {
            var life = claim.Keeper!.TimeToLive;
            // Half of the time between the loss and the end of the lease remains for SIGKILL.
            var grace = Durations.Min((life - LeaseState.SafeLife(life)) / 2, GraceMax);
            return await ProgramGuard.RunAsync(program, variables, output, grace, lost, stop);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(lost, stop);
        if (OperatingSystem.IsWindows())
        {
            return await LockJob.RunAsync(program, variables, end.Token);
        }

        using var process = Starting(() => Subprocess.Start(program, variables, hasInput: true));
        return await Subprocess.WaitAsync(process, end.Token);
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
