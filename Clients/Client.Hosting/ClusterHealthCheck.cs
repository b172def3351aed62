using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

internal sealed class ClusterHealthCheck(IKvClient client) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await client.PingAsync(cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy("a majority of the members responds");
        }
        catch (KvException problem)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, problem.Message, problem);
        }
    }
}
