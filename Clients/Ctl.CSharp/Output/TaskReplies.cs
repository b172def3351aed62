namespace Kv.Ctl.Output;

/// <summary>The output of the commands for tasks. All times are in UTC.</summary>
internal static class TaskReplies
{
    public static Reply Of(TaskDecision decision, string reason) => new()
    {
        Simple = output => output.Line(KeyText.Printable(reason)),
        Json = json => WriteObject(
            json, ("status", $"{decision.Verdict}"), ("occurrence", Show(decision.Occurrence)),
            ("reason", reason)),
    };

    /// <summary>Reports a change of a task.</summary>
    public static Reply Of(string name, string change) => new()
    {
        Simple = output => output.Line($"Task {name} {change}"),
        Json = json => WriteObject(json, ("name", name)),
    };

    public static Reply OfOutput(string text)
    {
        var lines = text.Length == 0 ? [] : text.TrimEnd('\r', '\n').ReplaceLineEndings("\n").Split('\n');
        // Tabs are common in stack traces, and harmless in a terminal.
        var safe = lines.Select(line => string.Join('\t', line.Split('\t').Select(KeyText.Printable)));
        return new()
        {
            Simple = output => safe.ToList().ForEach(output.Line),
            Json = json => WriteObject(json, ("output", text)),
        };
    }

    public static Reply Of(IReadOnlyList<TaskReport> tasks) => Of(
        tasks,
        ["NAME", "STATE", "LAST RUN", "MACHINE", "NEXT RUN", "DETAIL"],
        task => [task.Name, Word(task.State), Show(task.Last?.Start), task.Last?.Machine, Show(task.Next),
            task.Detail],
        (json, task) => WriteObject(
            json, ("name", task.Name), ("state", Word(task.State)), ("healthy", task.IsHealthy),
            ("schedule", task.Schedule?.Cron), ("time_zone", task.Schedule?.Zone),
            ("last_run", Show(task.Last?.Start)), ("machine", task.Last?.Machine),
            ("next_run", Show(task.Next)), ("suspended_by", task.Suspension?.Author),
            ("detail", task.Detail)));

    public static Reply Of(IReadOnlyList<TaskRun> runs) => Of(
        runs,
        ["OCCURRENCE", "ATTEMPT", "OUTCOME", "MACHINE", "START", "END", "ERROR"],
        run => [Show(run.Occurrence), $"{run.Attempt}", Word(run.Outcome), run.Machine, Show(run.Start),
            Show(run.End), run.Error],
        (json, run) => WriteObject(
            json, ("occurrence", Show(run.Occurrence)), ("attempt", run.Attempt),
            ("outcome", Word(run.Outcome)), ("machine", run.Machine), ("start", Show(run.Start)),
            ("end", Show(run.End)), ("error", run.Error)));

    private static Reply Of<T>(
        IReadOnlyList<T> items, string[] headings, Func<T, string?[]> cells, Action<GoJson, T> write)
    {
        var table = new Table(
            headings,
            [.. items.Select(item => Array.ConvertAll(cells(item), cell => KeyText.Printable(cell ?? "")))]);
        return new()
        {
            Simple = table.WriteSimple,
            Table = table,
            Json = json => json.Array(items, item => write(json, item)),
        };
    }

    private static void WriteObject(GoJson json, params (string Name, object? Value)[] fields) =>
        json.Object(() => Array.ForEach(fields, field => json.Name(field.Name).Value(field.Value)));

    private static string Word(Enum value) =>
        value is TaskOutcome.NotStarted ? "not started" : value.ToString().ToLowerInvariant();

    private static string? Show(DateTime? time) => time is { } known ? TaskTimes.Show(known) : null;
}
