using Kv.Common.Platform.Programs;

namespace Kv.Ctl.Supervision;

/// <summary>Runs the program of a task.</summary>
internal static class TaskProgram
{
    /// <summary>Whether both output streams lead to the same file, pipe or socket. If only one of them passed
    /// through the tap, their lines would arrive out of order. A terminal does not count, because programs
    /// behave differently without one.</summary>
    private static bool HasOneLog => OperatingSystem.IsLinux() && Console.IsOutputRedirected
        && TargetOf(Descriptors.Output) is not (null or "/dev/null") and var target
        && target == TargetOf(Descriptors.Error);

    public static async Task RunAsync(
        string[] program, string name, TaskTurn turn, CancellationToken ended)
    {
        Supervisor.Starting(() => Subprocess.Require(program[0]));
        using var output = HasOneLog ? Console.OpenStandardErrorHandle() : null;
        using var tap = ErrorTap.TryStart(turn.Output.Add);
        var supervised = new Supervised(program, turn.VariablesOf(name)!)
        {
            Grace = Supervisor.GraceOf(turn.Claim),
            Output = output,
        };
        var code = await Supervisor.RunAsync(supervised, turn.Claim.Keeper!.Ended, ended);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }

    private static string? TargetOf(int descriptor) => new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget;
}
