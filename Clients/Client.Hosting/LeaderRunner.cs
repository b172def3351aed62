using Kv.Client.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Competes in an election. It resigns only after the service and its scope have ended, so that runs do not
/// overlap.</summary>
internal sealed class LeaderRunner<TService>(IKvClient client, string election, IServiceProvider services, ILogger logger) : BackgroundService
    where TService : IKvLeaderService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                var held = await client.CampaignAsync(election, $"{Environment.MachineName}:{Environment.ProcessId}", stoppingToken).ConfigureAwait(false);
                await using (held.ConfigureAwait(false))
                {
                    logger.Leading(election, held.FencingToken);
                    await LeadAsync(held, stoppingToken).ConfigureAwait(false);
                    logger.NoLongerLeading(election);
                }
            }
            catch (KvException problem)
            {
                logger.CampaignFailed(election, problem.Message);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LeadAsync(KvLock held, CancellationToken stopping)
    {
        var stop = new CancellationTokenSource();
        using var shutdown = stopping.Register(stop.Cancel);
        // A linked token would wait for the service's own callbacks, which may block. Releasing the lock ends this thread.
        _ = Background.RunOnThread(() =>
        {
            held.Lost.WaitHandle.WaitOne();
            stop.Cancel();
        });
        try
        {
            var scope = services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await scope.ServiceProvider.GetRequiredService<TService>().RunAsync(held, stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested || held.Lost.IsCancellationRequested)
        {
            // The service stopped as requested.
        }
        catch (Exception problem)
        {
            logger.LeaderServiceFailed(problem, election);
        }
    }
}
