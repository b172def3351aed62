using Kv.Common.Options;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class TaskListCommand : CtlCommand
{
    /// <summary>Differs from the codes of a failed command, so that a monitor can tell the two
    /// apart.</summary>
    private const ExitCode Unhealthy = (ExitCode)6;

    private readonly Flag<TimeSpan> _grace = Flag.Duration(
        "grace", "How long a due task may wait for a call before it is overdue.", TaskReport.DefaultGrace);

    public TaskListCommand()
        : base("list", "Prints the state of all tasks, or of the given ones.", "[names...]") => Add(_grace);

    public override string Details => """
        The exit code is 6 if a task is overdue, missed, failed, interrupted or unknown.
        It is 1 if a given task does not exist, or if the cluster does not respond.
        """;

    public override IReadOnlyList<OutputFormat> Missing => TaskArguments.MissingFormats;

    public override async Task RunAsync(Invocation run)
    {
        var names = TaskArguments.Parse(() => Array.ConvertAll(run.Words, TaskKeys.Check));
        using var connection = await run.ConnectAsync();
        var (core, grace) = (connection.Core, run.Get(_grace));
        var reports = names.Length == 0
            ? await TaskStore.ReportAsync(core, TaskKeys.All, grace, hasRuns: false, CancellationToken.None)
            : [];
        foreach (var name in names)
        {
            reports.Add(await new TaskStore(core, name).ReportAsync(grace, CancellationToken.None));
        }

        run.Print(TaskReplies.Of(reports));
        if (reports.Count(report => !report.IsHealthy) is > 0 and var count)
        {
            throw new CtlException(Unhealthy, $"unhealthy tasks: {count} of {reports.Count}");
        }
    }
}

internal sealed class TaskHistoryCommand : CtlCommand
{
    private readonly Flag<bool> _output =
        Flag.Switch("output", "Print the last 4 KiB of the latest failure's error output instead.");

    public TaskHistoryCommand()
        : base("history", "Prints the recent runs of a task, oldest first.", "<name>") => Add(_output);

    public override IReadOnlyList<OutputFormat> Missing => TaskArguments.MissingFormats;

    public override async Task RunAsync(Invocation run)
    {
        var name = TaskArguments.NameOf(run);
        Invocation.Require(
            !run.Get(_output) || run.Format != OutputFormat.Table, "--output cannot be printed as a table");
        using var connection = await run.ConnectAsync();
        var store = new TaskStore(connection.Core, name);
        if (run.Get(_output))
        {
            var text = await store.ReadOutputAsync(CancellationToken.None);
            run.Print(TaskReplies.OfOutput(text));
            if (text.Length == 0 && run.Format == OutputFormat.Simple)
            {
                await Console.Error.WriteLineAsync(TaskOutput.Missing);
            }

            return;
        }

        var report = await store.ReportAsync(TaskReport.DefaultGrace, CancellationToken.None);
        run.Print(TaskReplies.Of(report.Runs));
        if (report.State == TaskState.Unknown)
        {
            throw new CtlException(ExitCode.Error, KeyText.Printable(report.Detail));
        }
    }
}

internal sealed class TaskRestartCommand : CtlCommand
{
    private readonly Flag<string> _occurrence =
        Flag.Text("occurrence", "A scheduled time from \"task history\" instead of the latest.");

    public TaskRestartCommand()
        : base("restart", "Makes the next call of a task run an occurrence again.", "<name>") =>
        Add(_occurrence);

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, .. TaskArguments.MissingFormats];

    public override async Task RunAsync(Invocation run)
    {
        var name = TaskArguments.NameOf(run);
        DateTime? wanted = _occurrence.IsGiven(run.Parsed) ? ReadTime(run.Get(_occurrence)) : null;
        using var connection = await run.ConnectAsync();
        var time = await new TaskStore(connection.Core, name).RequestAsync(wanted, CancellationToken.None);
        run.Print(new()
        {
            Simple = output => output.Line($"Task {name} will run {TaskTimes.Show(time)} again"),
            Json = json => json.Object(() => json.Name("occurrence").Value(TaskTimes.Show(time))),
        });
    }

    private static DateTime ReadTime(string text) =>
        TaskArguments.Parse(
            () => TimeText.Parse(text, TimeZoneInfo.Local, "2026-05-01T01:00:00Z")).UtcDateTime;
}

internal sealed class TaskRemoveCommand() : CtlCommand("remove", "Deletes the record of a task.", "<name>")
{
    public override string Details =>
        "Remove the task from all machines first. Otherwise the next call creates it again.";

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, .. TaskArguments.MissingFormats];

    public override async Task RunAsync(Invocation run)
    {
        var name = TaskArguments.NameOf(run);
        using var connection = await run.ConnectAsync();
        await new TaskStore(connection.Core, name).RemoveAsync(CancellationToken.None);
        run.Print(TaskReplies.Of(name, "removed"));
    }
}

/// <summary>The commands "suspend" and "resume".</summary>
internal sealed class TaskSuspendCommand : CtlCommand
{
    private readonly Flag<string> _comment = ChangesCommand.CommentFlag();
    private readonly bool _suspends;

    private TaskSuspendCommand(string name, string summary, bool suspends)
        : base(name, summary, "<name>")
    {
        _suspends = suspends;
        Add(_comment);
    }

    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, .. TaskArguments.MissingFormats];

    public static TaskSuspendCommand Suspend() =>
        new("suspend", "Keeps all machines from starting a task.", suspends: true);

    public static TaskSuspendCommand Resume() =>
        new("resume", "Lets a suspended task run again.", suspends: false);

    public override async Task RunAsync(Invocation run)
    {
        var name = TaskArguments.NameOf(run);
        using var connection = await run.ConnectAsync();
        var store = new TaskStore(connection.Core, name);
        var call = new Call(CancellationToken.None) { Comment = run.Get(_comment) };
        await (_suspends
            ? store.SuspendAsync(Credentials.UserOf(connection.Settings), call)
            : store.ResumeAsync(call));
        run.Print(TaskReplies.Of(name, _suspends ? "suspended" : "resumed"));
    }
}

/// <summary>Reads the arguments that the commands for tasks share.</summary>
internal static class TaskArguments
{
    public static readonly OutputFormat[] MissingFormats = [OutputFormat.Fields, OutputFormat.Protobuf];

    public static string NameOf(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "the command takes the name of one task");
        return Parse(() => TaskKeys.Check(run.Words[0]));
    }

    /// <exception cref="CtlException">An argument is invalid.</exception>
    public static T Parse<T>(Func<T> parse) => CtlException.Parse(parse, KeyText.Printable);
}
