using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>The keys of one task at one revision.</summary>
/// <param name="Record">Empty for a new task; null if the key has another value.</param>
/// <param name="Revision">When the record was last written; 0 for a new task.</param>
/// <param name="Claims">The keys with a lease. Each of them keeps a run from starting.</param>
internal sealed record StoredTask(string Name, TaskRecord? Record, long Revision, KeyValue[] Claims)
{
    public bool Exists => Revision > 0;

    public string Unreadable =>
        $"The key '{KvText.Decode(TaskKeys.Record(Name))}' is damaged, or a later release has written it.";

    public static StoredTask Of(string name, IReadOnlyCollection<KeyValue> rows)
    {
        var key = TaskKeys.Record(name);
        var row = rows.FirstOrDefault(one => one.Key.SequenceEqual(key));
        return new(
            name,
            row is null ? TaskRecord.Empty : TaskRecordText.Parse(row.Value),
            row?.ModRevision ?? 0,
            [.. rows.Where(one => LockState.IsQueued(one.Lease))]);
    }

    /// <summary>Groups the keys of several tasks.</summary>
    public static IEnumerable<StoredTask> AllOf(IEnumerable<KeyValue> rows) => rows
        .GroupBy(row => TaskKeys.NameOf(row.Key))
        .Where(keys => keys.Key is not null)
        .Select(keys => Of(keys.Key!, [.. keys]))
        .Where(task => task.Exists);

    /// <summary>Returns the record in which a run without its lock is interrupted. A runner that has died
    /// cannot record that itself.</summary>
    public TaskRecord Settled() => Record! with { Runs = Array.ConvertAll(Record.Runs, Settle) };

    private TaskRun Settle(TaskRun run) =>
        run.Outcome == TaskOutcome.Running && !Array.Exists(Claims, claim => claim.Lease == run.Lease)
            ? run with { Outcome = TaskOutcome.Interrupted, Error = "The runner died or lost its lock." }
            : run;
}
