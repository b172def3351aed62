namespace Kv.Ctl.Commands;

/// <summary>Runs the program of a task.</summary>
internal static class TaskProgram
{
    public static async Task RunAsync(
        string[] program, string name, TaskTurn turn, CancellationToken ended)
    {
        try
        {
            Subprocess.Require(program[0]);
        }
        catch (CtlException problem)
        {
            throw new TaskNotStartedException(problem.Message, problem);
        }

        var variables = new Dictionary<string, string>
        {
            ["KV_TASK_NAME"] = name,
            ["KV_TASK_OCCURRENCE"] = TaskTimes.Show(turn.Run.Occurrence),
            ["KV_TASK_ATTEMPT"] = $"{turn.Run.Attempt}",
            ["ETCD_LOCK_KEY"] = KvText.Decode(turn.Claim.Row.Key),
        };
        var code = await LockCommand.RunGuardedAsync(program, variables, turn.Claim, ended);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }
}
