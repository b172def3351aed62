using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Tasks;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Inventories;

/// <summary>Reads scheduled tasks from one state of the store, for the console and the metrics.</summary>
internal sealed class TaskScan(StoreState state, ValueReader values)
{
    public const int TasksMax = 10_000;

    private const int KeysMax = TasksMax * TaskKeys.CountMax;

    private readonly List<Row> _rows = [];

    /// <summary>False if the ranges had too many keys.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>The keys of each name. A name without a record is not a task.</summary>
    public IEnumerable<IGrouping<string, Row>> Names =>
        _rows.GroupBy(row => TaskKeys.NameOf(row.Key.ToArray()) ?? "").Where(keys => keys.Key.Length > 0);

    public void Add(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        if (_rows.Count >= KeysMax)
        {
            IsWhole = false;
            return;
        }

        var (refusal, reply) =
            state.Folder(new FolderRequest(key, rangeEnd) { Limit = KeysMax - _rows.Count });
        StoreErrors.ThrowIfAny(refusal);
        _rows.AddRange(reply.Items.Select(item => item.Row));
        IsWhole &= reply.Next.IsEmpty;
    }

    /// <summary>Returns null if the keys have no record.</summary>
    /// <param name="hasRuns">Whether the report needs all runs.</param>
    public async ValueTask<TaskReport?> ReportAsync(
        IGrouping<string, Row> rows, bool hasRuns, DateTime now, CancellationToken token)
    {
        List<KeyValue> keys = [];
        foreach (var row in rows)
        {
            var key = row.Key.ToArray();
            if (StoredTask.IsDecisive(key, row.Lease) || (hasRuns && TaskKeys.IsPage(key)))
            {
                var limit = TaskKeys.IsOwn(key) ? TaskRecords.BytesMax : LockNote.BytesMax;
                var value = row.ValueLength > limit ? default : await values.ReadAsync(row, token);
                keys.Add(new()
                {
                    Key = key,
                    Value = value.ToArray(),
                    Lease = row.Lease,
                    CreateRevision = row.CreateRevision,
                    ModRevision = row.ModRevision,
                });
            }
        }

        var task = StoredTask.Of(rows.Key, keys);
        return task.Exists ? TaskReport.Of(task, now, TaskReport.DefaultGrace) : null;
    }
}
