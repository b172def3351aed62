using Kv.Common.Platform.Programs;

namespace Kv.Ctl.Supervision;

/// <summary>Runs the program of a task.</summary>
internal static class TaskProgram
{
    public static async Task RunAsync(
        string[] program, string name, TaskTurn turn, CancellationToken ended)
    {
        LockProgram.Starting(() => Subprocess.Require(program[0]));
        var isOneLog = OperatingSystem.IsLinux() && SharedOutput.IsOneLog;
        using var tap = ErrorTap.TryStart(turn.Output.Add);
        using IDisposable? shared = OperatingSystem.IsLinux() && isOneLog ? new SharedOutput() : null;
        var code = await LockProgram.RunAsync(
            program, turn.VariablesOf(name), turn.Claim, turn.Claim.Keeper!.Ended, ended);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }
}
