using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>The keys of one task at one revision.</summary>
/// <param name="Record">Empty for a new task; null if the key has another value.</param>
/// <param name="Revision">When the record was last written; 0 for a new task.</param>
/// <param name="Claims">The keys with a lease. Each of them keeps a run from starting.</param>
internal sealed record StoredTask(string Name, TaskRecord? Record, long Revision, KeyValue[] Claims)
{
    public bool Exists => Revision > 0;

    /// <summary>The keys with the earlier runs, as they are stored.</summary>
    public KeyValue[] Pages { get; init; } = [];

    public string Unreadable =>
        $"The record in '{TaskKeys.Root}{Name}/' is damaged, or a later release has written it.";

    public static StoredTask Of(string name, IReadOnlyCollection<KeyValue> rows)
    {
        var key = TaskKeys.Record(name);
        var row = rows.FirstOrDefault(one => one.Key.SequenceEqual(key));
        KeyValue[] pages = [.. rows.Where(one => TaskKeys.IsPage(one.Key))];
        var runs = pages.Select(page => page.Value);
        return new(
            name,
            row is null ? TaskRecord.Empty : TaskRecordText.Parse(row.Value, runs),
            row?.ModRevision ?? 0,
            [.. rows.Where(one => LockState.IsQueued(one.Lease))])
        {
            Pages = pages,
        };
    }

    /// <summary>Groups the keys of several tasks.</summary>
    public static IEnumerable<StoredTask> AllOf(IEnumerable<KeyValue> rows) => rows
        .GroupBy(row => TaskKeys.NameOf(row.Key))
        .Where(keys => keys.Key is not null)
        .Select(keys => Of(keys.Key!, [.. keys]))
        .Where(task => task.Exists);

    /// <summary>Returns whether a listing, which needs no earlier runs, must read a key.</summary>
    public static bool IsDecisive(byte[] key, long lease) =>
        LockState.IsQueued(lease) || TaskKeys.IsRecord(key);

    /// <summary>Returns the operations that store a record. Pages that stay the same are not
    /// written.</summary>
    public List<RequestOp> WritesFor(TaskRecord record)
    {
        List<RequestOp> writes = [Put(TaskKeys.Record(Name), TaskRecordText.Write(record))];
        List<KeyValue> unused = [.. Pages];
        foreach (var (number, value) in TaskRecordText.WritePages(record))
        {
            var key = TaskKeys.Page(Name, number);
            unused.RemoveAll(page => page.Key.SequenceEqual(key));
            if (!Array.Exists(Pages, page => page.Key.SequenceEqual(key) && page.Value.SequenceEqual(value)))
            {
                writes.Add(Put(key, value));
            }
        }

        writes.AddRange(unused.Select(page => new RequestOp { DeleteRange = new() { Key = page.Key } }));
        return writes;

        static RequestOp Put(byte[] key, byte[] value) => new() { Put = new() { Key = key, Value = value } };
    }

    /// <summary>Returns the record in which a run without its lock is interrupted. A runner that has died
    /// cannot record that itself.</summary>
    public TaskRecord Settled() => Record! with { Runs = Array.ConvertAll(Record.Runs, Settle) };

    private TaskRun Settle(TaskRun run) =>
        run.Outcome == TaskOutcome.Running && !Array.Exists(Claims, claim => claim.Lease == run.Lease)
            ? run with { Outcome = TaskOutcome.Interrupted, Error = "The runner died or lost its lock." }
            : run;
}
