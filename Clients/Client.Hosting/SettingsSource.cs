using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

/// <summary>Creates providers, and reports the health of the latest one: the configuration replaces them when its sources
/// change.</summary>
internal sealed class SettingsSource(Func<SettingsProvider> create) : IConfigurationSource, IHealthCheck
{
    private volatile SettingsProvider? _latest;

    public IConfigurationProvider Build(IConfigurationBuilder builder) => _latest = create();

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_latest!.CheckHealth());
}
