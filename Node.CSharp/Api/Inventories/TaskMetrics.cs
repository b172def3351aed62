using Kv.Client.Core.Keys;
using Kv.Client.Core.Tasks;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Storage.Values;
using Prometheus;

namespace Kv.Node.Api.Inventories;

/// <summary>Counts the scheduled tasks in each state. Metrics need no login, so they have no names of
/// tasks.</summary>
/// <param name="clock">The cluster's clock.</param>
internal sealed class TaskMetrics(
    Gauge gauge, Func<StoreState> state, ValueReader values, TimeProvider clock, FaultBarrier barrier)
{
    /// <summary>Frequent scrapes must not keep a processor busy with records.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task? _counting;
    private long _counted;

    public Task RefreshAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_counting is null || (_counting.IsCompleted && clock.GetElapsedTime(_counted) >= Interval))
            {
                // Parsing many records takes too long for a thread that serves connections.
                _counting = Task.Run(CountAsync, CancellationToken.None);
            }

            return _counting.WaitAsync(token);
        }
    }

    private async Task CountAsync()
    {
        try
        {
            var (scan, now) = (new TaskScan(state(), values), clock.GetUtcNow().UtcDateTime);
            scan.Add(TaskKeys.All.Key, TaskKeys.All.RangeEnd);
            var counts = Enum.GetValues<TaskState>().ToDictionary(one => one, _ => 0);
            // Tasks beyond the limit must not pass as healthy.
            counts[TaskState.Unknown] = scan.IsWhole ? 0 : 1;
            foreach (var keys in scan.Names)
            {
                if (await scan.ReportAsync(keys, hasRuns: false, now, CancellationToken.None) is { } task)
                {
                    counts[task.State]++;
                }
            }

            foreach (var (one, count) in counts)
            {
                gauge.WithLabels($"{one}".ToLowerInvariant()).Set(count);
            }
        }
        catch (Exception fault)
        {
            barrier.Report(fault);
        }

        _counted = clock.GetTimestamp();
    }
}
