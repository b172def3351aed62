using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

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
    public static async Task<List<TaskReport>> ReportAsync(
        ClusterClient client, RangeRequest keys, TimeSpan grace, Call call)
    {
        // With a time from after the read, a run that starts in between would appear as missed.
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        var rows = await ClusterClient.RereadAsync(() => new RangePager(client, keys).ReadAllAsync(call))
            .ConfigureAwait(false);
        return [.. StoredTask.AllOf(rows).Select(task => TaskReport.Of(task, time.Reported, grace))
            .OrderBy(report => report.Name, StringComparer.Ordinal)];
    }

    public async Task<TaskReport> ReportAsync(TimeSpan grace, Call call) =>
        (await ReportAsync(client, _keys, grace, call).ConfigureAwait(false)).FirstOrDefault()
        ?? throw Missing();

    public async Task<StoredTask> ReadAsync(Call call) =>
        StoredTask.Of(name, (await client.SendAsync(_keys, call).ConfigureAwait(false)).Kvs);

    /// <summary>Returns a transaction that replaces a record if it is unchanged, and then reads the
    /// task.</summary>
    public TxnRequest Replace(StoredTask task, TaskRecord record, params RequestOp[] others) => new()
    {
        Compare = [Compare.ModifiedAt(_record, task.Revision)],
        Success =
        [
            new() { Put = new() { Key = _record, Value = TaskRecordText.Write(record) } },
            .. others,
            new() { Range = _keys },
        ],
        Failure = [new() { Range = _keys }],
    };

    /// <summary>Sends a transaction of <see cref="Replace"/>, whose condition makes it safe to
    /// repeat.</summary>
    public async Task<(StoredTask Task, TxnResponse Response)> SendAsync(TxnRequest replace, Call call)
    {
        var response = await client.SendAsync(replace, new(IsRepeatable: true), call).ConfigureAwait(false);
        return (StoredTask.Of(name, response.Responses.Last().Range!.Kvs), response);
    }

    /// <summary>Makes a later call run an occurrence once more, and returns that occurrence.</summary>
    /// <param name="occurrence">Null for the latest occurrence that has started.</param>
    public async Task<DateTime> RequestAsync(DateTime? occurrence, Call call)
    {
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var task = await ReadAsync(call).ConfigureAwait(false);
            var record = task.Exists ? RecordOf(task) : throw Missing();
            var runs = TaskReport.Of(task, time.Reported, TaskReport.DefaultGrace).Runs;
            var wanted = occurrence ?? record.Newest?.Occurrence;
            var run = runs.LastOrDefault(one => one.Occurrence == wanted)
                ?? throw Refuse($"The record of the task '{name}' does not have that occurrence.");
            if (run.Outcome == TaskOutcome.Running)
            {
                throw Refuse($"The task '{name}' cannot run again yet. {TaskRules.DescribeHolder(task)}");
            }

            DateTime[] requests = [.. record.Requests.Union([run.Occurrence]).OrderBy(one => one)];
            if (requests.Length > TaskRules.RunsMax)
            {
                throw Refuse($"The task '{name}' already has {TaskRules.RunsMax} requests to run again.");
            }

            // If the response is lost, a runner may already have served the request. So it is not repeated.
            var request = Replace(task, record with { Requests = requests });
            if ((await client.SendAsync(request, call).ConfigureAwait(false)).Succeeded)
            {
                return run.Occurrence;
            }

            RequireProgress(attempt);
        }
    }

    /// <summary>Deletes the record, unless the task is running.</summary>
    public async Task<Response> RemoveAsync(Call call)
    {
        var request = new TxnRequest
        {
            Compare = [IsUnlocked],
            Success = [new() { DeleteRange = new() { Key = _record } }],
        };
        var response = await client.SendAsync(request, call).ConfigureAwait(false);
        if (!response.Succeeded)
        {
            throw Refuse($"The task '{name}' cannot be removed while it is running. Wait for the run to end, "
                + $"or release the lock '{TaskKeys.Root}{name}'.");
        }

        return response.Responses[0].DeleteRange!.Deleted > 0 ? response : throw Missing();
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

    private Exception Missing() =>
        client.Fail(FailureKind.TaskRefused, RpcCode.NotFound, $"The task '{name}' does not exist.");
}
