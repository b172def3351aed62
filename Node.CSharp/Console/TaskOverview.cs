using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Tasks;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Inventories;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Console;

/// <summary>Reports on the scheduled tasks for one request of the console. <see cref="TaskReport"/> decides
/// their states, as for all clients.</summary>
/// <param name="now">The cluster's time.</param>
internal sealed class TaskOverview(ReplicatedStore store, Caller caller, DateTime now)
{
    /// <summary>The timeline of a task has room for this many runs.</summary>
    private const int MarksMax = 30;

    private readonly StoreState _state = store.State;

    public async ValueTask<TasksAnswer> FindAsync(TasksQuery query, CancellationToken token)
    {
        var (error, parts) = _state.Auth.ReadableParts(caller, query.Key, query.RangeEnd);
        StoreErrors.ThrowIfAny(error);
        var scan = new TaskScan(_state, store.Values);
        foreach (var (key, rangeEnd) in parts)
        {
            scan.Add(key, rangeEnd);
        }

        List<(IGrouping<string, Row> Keys, bool IsHealthy)> all = [];
        foreach (var keys in scan.Names.Where(keys => MayRead(keys.Key)))
        {
            if (await scan.ReportAsync(keys, hasRuns: false, now, token) is { } report)
            {
                all.Add((keys, report.IsHealthy));
            }
        }

        // Only the tasks that the page shows need their runs.
        var limit = query.HasRuns ? 1 : Math.Clamp(query.Limit, 1, TaskScan.TasksMax);
        List<TaskFacts> shown = [];
        foreach (var (keys, _) in all.OrderBy(task => task.IsHealthy).Take(limit))
        {
            shown.Add(Describe((await scan.ReportAsync(keys, hasRuns: true, now, token))!, query.HasRuns));
        }

        return new(shown, all.Count, all.Count(task => !task.IsHealthy), scan.IsWhole);
    }

    private static TaskFacts Describe(TaskReport task, bool hasRuns) => new(
        task.Name, $"{task.State}", task.Detail, task.Schedule?.Cron, task.Schedule?.Zone, task.Last?.Start,
        task.Last?.Machine, task.Next,
        [.. task.Runs.TakeLast(MarksMax).Select(Mark)],
        hasRuns ? [.. task.Runs.Select(Describe)] : null);

    private static RunMark Mark(TaskRun run) =>
        new(TaskTimes.ToMilliseconds(run.Occurrence), $"{run.Outcome}");

    private static RunFacts Describe(TaskRun run) =>
        new(run.Occurrence, $"{run.Outcome}", run.Attempt, run.Machine, run.Start, run.End, run.Error);

    /// <summary>Without the claim, a run would look interrupted. So the caller must be able to read all keys
    /// of a task.</summary>
    private bool MayRead(string name) =>
        TaskKeys.Of(name) is var keys && KeyQueries.MayRead(_state, caller, keys.Key, keys.RangeEnd);
}

/// <summary>Requests the scheduled tasks in a key range, the unhealthy ones first.</summary>
internal sealed record TasksQuery : KeyQuery
{
    public int Limit { get; init; }

    /// <summary>Requests only the first task, with the details of all its runs.</summary>
    public bool HasRuns { get; init; }
}

/// <param name="Count">The number of all tasks in the range.</param>
/// <param name="IsWhole">False if there were too many tasks to count.</param>
internal sealed record TasksAnswer(IReadOnlyList<TaskFacts> Tasks, int Count, int Unhealthy, bool IsWhole);

/// <param name="Timeline">The recent runs, oldest first.</param>
internal sealed record TaskFacts(
    string Name, string State, string Detail, string? Schedule, string? TimeZone, DateTime? LastRun,
    string? Machine, DateTime? Next, IReadOnlyList<RunMark> Timeline, IReadOnlyList<RunFacts>? Runs);

/// <param name="At">The occurrence, in milliseconds since 1970.</param>
internal sealed record RunMark(long At, string Outcome);

internal sealed record RunFacts(
    DateTime Occurrence, string Outcome, int Attempt, string? Machine, DateTime? Start, DateTime? End,
    string? Error);
