using Kv.Client.Core.Host;
using Kv.Client.Core.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Calls a task at each of its occurrences, and regularly in between.</summary>
internal sealed class ScheduledRunner<TTask>(
    KvClient client, string name, KvTaskOptions options, IServiceProvider services, ILogger logger)
    : BackgroundService
    where TTask : IKvScheduledTask
{
    /// <summary>The calls between occurrences find further attempts, and those that an administrator has
    /// requested.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly TaskSchedule _schedule = options.ToCall(name).Schedule;
    private ClusterTime? _time;
    private string? _lastFailure;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var pause = await CallAsync(stoppingToken).ConfigureAwait(false);
            await Task.Delay(Durations.Max(pause, PauseMin), stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the time until the next call.</summary>
    private async Task<TimeSpan> CallAsync(CancellationToken stopping)
    {
        var hasStarted = false;
        try
        {
            var result = await client.RunTaskAsync(name, options, RunAsync, stopping).ConfigureAwait(false);
            (_time, _lastFailure) = (result.Start.Time, null);
            if (result.Status == KvTaskStatus.Ran)
            {
                logger.TaskSucceeded(name, result.Occurrence);
            }

            var pause = result.Status == KvTaskStatus.Busy ? RetryPause : PauseMax;
            return Durations.Min(pause, _schedule.After(_time.Reported) - _time.Now);
        }
        catch (Exception problem) when (stopping.IsCancellationRequested
            && problem is OperationCanceledException or ObjectDisposedException)
        {
            return TimeSpan.Zero;
        }
        catch (Exception problem) when (hasStarted)
        {
            logger.TaskFailed(problem, name);
            return UntilNext(PauseMax);
        }
        catch (KvException problem)
        {
            if (problem.Message != _lastFailure)
            {
                logger.TaskCallFailed(name, _lastFailure = problem.Message);
            }

            return UntilNext(RetryPause);
        }

        async Task RunAsync(KvTaskRun run, CancellationToken stop)
        {
            hasStarted = true;
            logger.TaskStarted(name, run.Occurrence, run.Attempt);
            var scope = services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await Create(scope.ServiceProvider).RunAsync(run, stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Another instance may have the settings or services that this one lacks.</summary>
    private static TTask Create(IServiceProvider scope)
    {
        try
        {
            return scope.GetRequiredService<TTask>();
        }
        catch (Exception problem)
        {
            throw new TaskNotStartedException(problem.Message, problem)
            {
                Summary = TaskFailure.Describe(problem),
            };
        }
    }

    /// <summary>Shortens a pause, so that a failure does not cost the next occurrence.</summary>
    private TimeSpan UntilNext(TimeSpan pause)
    {
        // The machine's own clock only decides when to ask the cluster.
        var now = _time?.Now ?? DateTime.UtcNow;
        return Durations.Min(pause, _schedule.After(now) - now);
    }
}
