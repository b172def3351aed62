using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Commands;

internal sealed class TaskRunCommand : CtlCommand
{
    private readonly Flag<string> _schedule = Flag.Repeated(
        "schedule", "When the task is due, as a cron expression such as \"30 1 * * *\". Can be repeated.");

    private readonly Flag<string> _zone =
        Flag.Text("time-zone", "IANA or Windows name of the schedule's time zone.", TaskSchedule.DefaultZone);

    private readonly Flag<long> _attempts =
        Flag.Number("max-attempts", "Maximum number of times that an occurrence starts.", 1);

    private readonly Flag<long> _life =
        Flag.Number("ttl", "Seconds after which the run counts as interrupted if kvctl fails.", 60);

    private readonly Flag<TimeSpan> _startWithin =
        Flag.Duration("start-within", "How late an occurrence may start. A later one is missed.", default);

    private readonly Flag<TimeSpan> _timeLimit =
        Flag.Duration("time-limit", "Time after which a run is stopped, and has failed.", default);

    private readonly Flag<bool> _now =
        Flag.Switch("now", "Run the latest occurrence now, even if it is old, late or done.");

    private readonly Flag<bool> _dryRun = Flag.Switch("dry-run", "Only print whether the call would run.");

    public TaskRunCommand()
        : base("run", "Runs a program if its task is due.", "<name> -- <program> [arguments...]") =>
        Add(_schedule, _zone, _startWithin, _timeLimit, _attempts, _life, _now, _dryRun);

    public override string Details => """
        Call this command every few minutes on all machines. One of them runs each scheduled time.
        If there is nothing to run, the command exits with 0, and prints the reason only to a terminal or as
        JSON. Otherwise the exit code is the program's. KV_TASK_NAME, KV_TASK_OCCURRENCE and KV_TASK_ATTEMPT
        are in its environment. If the task's lock is lost or the time limit is over, the program is ended as
        by "lock", and the exit code is 1.
        """;

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override async Task RunAsync(Invocation run)
    {
        var asked = ReadCall(run);
        var program = run.Words[1..];
        using var connection = await run.ConnectAsync();
        if (run.Get(_dryRun))
        {
            Subprocess.Require(program[0]);
            var decision = await TaskStart.PreviewAsync(connection.Core, asked, CancellationToken.None);
            run.Print(TaskReplies.Of(decision, decision.Forecast));
            return;
        }

        using var stop = new StopSignal();
        try
        {
            var start = await TaskStart.TryAsync(connection.Core, asked, run.Get(_life), stop.Token);
            if (start.Turn is { } turn)
            {
                await turn.RunAsync(
                    ended => TaskProgram.RunAsync(program, asked.Name, turn, ended), stop.Token);
                return;
            }

            // A machine that lacks the program reports that before the next occurrence is due.
            Subprocess.Require(program[0]);
            // cron would mail each line.
            if (run.Format == OutputFormat.Json || !Console.IsOutputRedirected)
            {
                run.Print(TaskReplies.Of(start.Decision, start.Decision.Reason));
            }
        }
        catch (OperationCanceledException problem) when (stop.Token.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Interrupted, "the task was stopped by a signal", problem);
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
        var cron = string.Join(TaskSchedule.Separator, _schedule.GetAll(run.Parsed));
        return TaskArguments.Parse(() => new TaskCall(
            TaskKeys.Check(run.Words[0]),
            TaskSchedule.Of(cron, run.Get(_zone)),
            (int)run.Get(_attempts),
            LockNote.OfProcess(null))
        {
            StartWithin = Given(_startWithin),
            TimeLimit = Given(_timeLimit),
            RunsNow = run.Get(_now),
        });

        TimeSpan? Given(Flag<TimeSpan> flag) => flag.IsGiven(run.Parsed) ? run.Get(flag) : null;
    }
}
