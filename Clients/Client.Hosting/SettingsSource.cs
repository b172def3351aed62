using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kv.Client.Hosting;

/// <summary>Creates providers, and reports the health of the latest one: the configuration replaces them when its sources
/// change.</summary>
/// <param name="options">Null if the connection is not known yet.</param>
internal sealed class SettingsSource(KvClientOptions? options, Func<KvClientOptions, SettingsLoader> create)
    : IConfigurationSource, IHealthCheck
{
    private KvClientOptions? _options = options;
    private volatile SettingsProvider? _latest;

    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        // The configuration disposes its providers.
        var provider = new SettingsProvider(_options is null ? null : CreateLoader(_options, builder));
        return _latest = provider;
    }

    /// <summary>Loads the settings through another connection, and waits for them as at the start.</summary>
    public void Connect(KvClientOptions options, IConfigurationBuilder builder)
    {
        _options = options;
        _latest?.Replace(CreateLoader(options, builder));
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_latest!.CheckHealth());

    private SettingsLoader CreateLoader(KvClientOptions options, IConfigurationBuilder builder)
    {
        var loader = create(options);
        var sources = builder.Sources.OfType<SettingsSource>();
        loader.Earlier.AddRange(sources.Select(source => source._latest?.Loader).OfType<SettingsLoader>());
        return loader;
    }
}
