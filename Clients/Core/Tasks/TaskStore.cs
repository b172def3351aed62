using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>Reads and changes the keys of one task.</summary>
internal sealed class TaskStore(ClusterClient client, string name)
{
    /// <summary>Each failed attempt means that another client has changed the task.</summary>
    private const int ChangesMax = 100;

    private readonly RangeRequest _keys = TaskKeys.Of(TaskKeys.Check(name));
    private readonly byte[] _record = TaskKeys.Record(name);

    public ClusterClient Client => client;

    public string Name => name;

    /// <summary>The condition that nobody holds the task's lock.</summary>
    public Compare IsUnlocked =>
        new() { Target = CompareTarget.Lease, Key = _keys.Key, RangeEnd = _keys.RangeEnd, Lease = 0 };

    /// <summary>Reports on the tasks in a range of <see cref="TaskKeys"/>, in the order of their
    /// names.</summary>
    /// <param name="hasRuns">Whether the reports need all runs, which are most of the data.</param>
    public static async Task<List<TaskReport>> ReportAsync(
        ClusterClient client, RangeRequest keys, TimeSpan grace, bool hasRuns, Call call)
    {
        // With a time from after the read, a run that starts in between would appear as missed.
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        var rows = await ClusterClient.RereadAsync(ReadAsync).ConfigureAwait(false);
        return [.. StoredTask.AllOf(rows).Select(task => TaskReport.Of(task, time.Reported, grace))
            .OrderBy(report => report.Name, StringComparer.Ordinal)];

        async Task<List<KeyValue>> ReadAsync()
        {
            var reader = new KeyReader(client, call);
            var all = await reader.ReadAsync(keys with { KeysOnly = !hasRuns }).ConfigureAwait(false);
            if (hasRuns)
            {
                return all;
            }

            var decisive = all.Where(row => StoredTask.IsDecisive(row.Key, row.Lease));
            return await reader.ReadKeysAsync(decisive.Select(row => row.Key)).ConfigureAwait(false);
        }
    }

    public async Task<TaskReport> ReportAsync(TimeSpan grace, Call call) =>
        (await ReportAsync(client, _keys, grace, hasRuns: true, call).ConfigureAwait(false)).FirstOrDefault()
        ?? throw Missing();

    public async Task<StoredTask> ReadAsync(Call call) =>
        StoredTask.Of(name, (await client.SendAsync(_keys, call).ConfigureAwait(false)).Kvs);

    /// <summary>Returns a transaction that replaces a record if it is unchanged, and then reads the
    /// task.</summary>
    public TxnRequest Replace(StoredTask task, TaskRecord record, params RequestOp[] others) => new()
    {
        Compare = [Compare.ModifiedAt(_record, task.Revision)],
        Success = [.. task.WritesFor(record), .. others, new() { Range = _keys }],
        Failure = [new() { Range = _keys }],
    };

    /// <summary>Sends a transaction of <see cref="Replace"/>, whose condition makes it safe to
    /// repeat.</summary>
    public async Task<(StoredTask Task, TxnResponse Response)> SendAsync(TxnRequest replace, Call call)
    {
        var response = await client.SendAsync(replace, new(IsRepeatable: true), call).ConfigureAwait(false);
        return (StoredTask.Of(name, response.Responses.Last().Range!.Kvs), response);
    }

    /// <summary>Fails for a record that cannot be read, because it might say that the task has run.</summary>
    public TaskRecord RecordOf(StoredTask task) => task.Record ?? throw Refuse(task.Unreadable);

    public void RequireProgress(int attempt)
    {
        if (attempt >= ChangesMax)
        {
            throw Refuse($"The record of the task '{name}' kept changing.");
        }
    }

    public Exception Refuse(string message) =>
        client.Fail(FailureKind.TaskRefused, RpcCode.FailedPrecondition, message);

    public Exception Missing() =>
        client.Fail(FailureKind.TaskRefused, RpcCode.NotFound, $"The task '{name}' does not exist.");
}
