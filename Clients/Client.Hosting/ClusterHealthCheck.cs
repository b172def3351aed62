using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

internal sealed class ClusterHealthCheck(IKvClient client) : IHealthCheck
{
    private const int BlockersMax = 10;

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await client.PingAsync(cancellationToken).ConfigureAwait(false);
            // A restart of the application would not remove the key, so the application is not unhealthy.
            return (client as KvClient)?.BlockedWaits.Take(BlockersMax).ToList() is { Count: > 0 } blockers
                ? HealthCheckResult.Degraded(string.Join(' ', blockers))
                : HealthCheckResult.Healthy("a majority of the members responds");
        }
        catch (KvException problem)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, problem.Message, problem);
        }
    }
}
