using Kv.Client.Core;
using Kv.Client.Core.Messages;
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
    private const int KeysMax = 5_000;

    /// <summary>The timeline of a task has room for this many runs.</summary>
    private const int RunsMax = 30;

    private const int TasksMax = 2_000;

    private readonly StoreState _state = store.State;

    public async ValueTask<TasksAnswer> FindAsync(TasksQuestion question, CancellationToken token)
    {
        var (error, parts) = _state.Auth.ReadableParts(caller, question.Key, question.RangeEnd);
        StoreErrors.ThrowIfAny(error);
        List<Row> rows = [];
        var isWhole = true;
        foreach (var (key, rangeEnd) in parts)
        {
            var request = new FolderRequest(key, rangeEnd) { Limit = KeysMax };
            var (refusal, reply) = _state.Folder(request);
            StoreErrors.ThrowIfAny(refusal);
            rows.AddRange(reply.Items.Select(item => item.Row));
            isWhole &= reply.Next.IsEmpty;
            if (rows.Count >= KeysMax)
            {
                isWhole = false;
                break;
            }
        }

        var groups = rows.GroupBy(row => TaskKeys.NameOf(row.Key.ToArray())).Where(keys => MayRead(keys.Key));
        List<TaskFacts> tasks = [];
        foreach (var keys in groups)
        {
            if (tasks.Count == TasksMax)
            {
                return new(tasks, IsWhole: false);
            }

            if (await ReadAsync(keys.Key!, keys, token) is { Exists: true } task)
            {
                tasks.Add(Describe(TaskReport.Of(task, now, TaskReport.DefaultGrace)));
            }
        }

        return new(tasks, isWhole);
    }

    private static TaskFacts Describe(TaskReport task) => new(
        task.Name, $"{task.State}", task.IsHealthy, task.Detail, task.Schedule?.Cron, task.Schedule?.Zone,
        task.Last is { } last ? Describe(last) : null, task.Next,
        [.. task.Runs.TakeLast(RunsMax).Select(Describe)]);

    private static RunFacts Describe(TaskRun run) =>
        new(run.Occurrence, $"{run.Outcome}", run.Attempt, run.Machine, run.Start, run.End, run.Error);

    /// <summary>Without the claim, a run would look interrupted. So the caller must be able to read all keys
    /// of a task.</summary>
    private bool MayRead(string? name) => name is not null && TaskKeys.Of(name) is var keys
        && KeyQuestions.MayRead(_state, caller, keys.Key, keys.RangeEnd);

    private async Task<StoredTask> ReadAsync(string name, IEnumerable<Row> rows, CancellationToken token)
    {
        List<KeyValue> keys = [];
        foreach (var row in rows)
        {
            var limit = TaskRecords.IsRecord(row.Key.Span) ? TaskRecords.BytesMax : LockNote.BytesMax;
            var value = row.ValueLength > limit ? default : await store.Values.ReadAsync(row, token);
            keys.Add(new()
            {
                Key = row.Key.ToArray(),
                Value = value.ToArray(),
                Lease = row.Lease,
                CreateRevision = row.CreateRevision,
                ModRevision = row.ModRevision,
            });
        }

        return StoredTask.Of(name, keys);
    }
}

/// <summary>Requests the scheduled tasks in a key range.</summary>
internal sealed record TasksQuestion : KeyQuestion;

/// <param name="IsWhole">False if there were too many tasks.</param>
internal sealed record TasksAnswer(IReadOnlyList<TaskFacts> Tasks, bool IsWhole);

/// <param name="Runs">The recent runs, oldest first.</param>
internal sealed record TaskFacts(
    string Name, string State, bool IsHealthy, string Detail, string? Schedule, string? TimeZone,
    RunFacts? Last, DateTime? Next, IReadOnlyList<RunFacts> Runs);

internal sealed record RunFacts(
    DateTime Occurrence, string Outcome, int Attempt, string? Machine, DateTime? Start, DateTime? End,
    string? Error);
