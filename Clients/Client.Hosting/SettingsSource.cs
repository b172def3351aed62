using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

/// <summary>Creates providers, and reports the health of the latest one: the configuration replaces them when its sources
/// change.</summary>
internal sealed class SettingsSource(Func<SettingsProvider> create) : IConfigurationSource, IHealthCheck
{
    private volatile SettingsProvider? _latest;

    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        var provider = create();
        var sources = builder.Sources.OfType<SettingsSource>();
        provider.Earlier.AddRange(sources.Select(source => source._latest).OfType<SettingsProvider>());
        return _latest = provider;
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_latest!.CheckHealth());
}
