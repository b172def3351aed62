using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

/// <param name="ping">Belongs to the connection, and outlasts this check.</param>
internal sealed class ClusterHealthCheck(IKvClient client, ClusterPing ping) : IHealthCheck
{
    private const int BlockersMax = 10;

    /// <summary>A probe of Kubernetes fails after one second, but a client waits for ten.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(500);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        KvException? problem;
        try
        {
            problem = await ping.RunAsync(client).WaitAsync(Limit, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            problem = ping.LastProblem;
            if (problem is null)
            {
                // The delay may be an election, so even a strict application is not unhealthy yet.
                return HealthCheckResult.Degraded("a majority of the members has not responded yet");
            }
        }

        if (problem is not null)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, problem.Message, problem);
        }

        // A restart of the application would not remove the key, so the application is not unhealthy.
        return (client as KvClient)?.BlockedWaits.Take(BlockersMax).ToList() is { Count: > 0 } blockers
            ? HealthCheckResult.Degraded(string.Join(' ', blockers))
            : HealthCheckResult.Healthy("a majority of the members responds");
    }
}
