using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class TaskRunCommand : CtlCommand
{
    private readonly Flag<string> _schedule =
        Flag.Text("schedule", "When the task is due, as a cron expression such as \"30 1 * * *\".");

    private readonly Flag<string> _zone =
        Flag.Text("time-zone", "IANA or Windows name of the schedule's time zone.", TaskSchedule.DefaultZone);

    private readonly Flag<long> _attempts =
        Flag.Number("max-attempts", "Maximum number of times that an occurrence starts.", 1);

    private readonly Flag<long> _life =
        Flag.Number("ttl", "Seconds after which the run counts as interrupted if kvctl fails.", 60);

    public TaskRunCommand()
        : base("run", "Runs a program if its task is due.", "<name> -- <program> [arguments...]") =>
        Add(_schedule, _zone, _attempts, _life);

    public override string Details => """
        Call this command every few minutes on all machines. One of them runs each scheduled time.
        If there is nothing to run, the command prints the reason and exits with 0. Otherwise the exit code
        is the program's. KV_TASK_NAME, KV_TASK_OCCURRENCE and KV_TASK_ATTEMPT are in its environment.
        If the task's lock is lost, the program is ended as by "lock", and the exit code is 1.
        """;

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override async Task RunAsync(Invocation run)
    {
        var asked = ReadCall(run);
        var program = run.Words[1..];
        // A machine that lacks the program must not use up an attempt.
        Subprocess.Require(program[0]);
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        try
        {
            var start = await TaskStart.TryAsync(connection.Core, asked, run.Get(_life), stop.Token);
            if (start.Turn is { } turn)
            {
                await turn.RunAsync(lost => RunProgramAsync(program, asked.Name, turn, lost), stop.Token);
                return;
            }

            run.Print(TaskReplies.Of(start.Decision));
        }
        catch (OperationCanceledException problem) when (stop.Token.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Interrupted, "the task was stopped by a signal", problem);
        }
    }

    private static async Task RunProgramAsync(
        string[] program, string name, TaskTurn turn, CancellationToken lost)
    {
        var variables = new Dictionary<string, string>
        {
            ["KV_TASK_NAME"] = name,
            ["KV_TASK_OCCURRENCE"] = TaskTimes.Show(turn.Run.Occurrence),
            ["KV_TASK_ATTEMPT"] = $"{turn.Run.Attempt}",
            ["ETCD_LOCK_KEY"] = KvText.Decode(turn.Claim.Row.Key),
        };
        var code = await LockCommand.RunGuardedAsync(program, variables, turn.Claim, lost);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, $"exit status {code}");
        }
    }

    private TaskCall ReadCall(Invocation run)
    {
        Invocation.Require(
            run.Dash == 1 && run.Words.Length > 1,
            "task run takes a name, then -- and a program; put quotes around the schedule");
        Invocation.Require(_schedule.IsGiven(run.Parsed), "task run needs --schedule");
        Invocation.Require(
            run.Get(_attempts) is >= 1 and <= TaskCall.AttemptsMax,
            $"--max-attempts must be between 1 and {TaskCall.AttemptsMax}");
        Invocation.Require(run.Get(_life) > 0, "--ttl must be at least 1");
        return TaskArguments.Parse(() => new TaskCall(
            TaskKeys.Check(run.Words[0]),
            new(run.Get(_schedule), run.Get(_zone)),
            (int)run.Get(_attempts),
            LockNote.OfProcess(null)));
    }
}
