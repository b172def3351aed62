using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Creates providers, and reports the health of the latest one: the configuration replaces them when its sources
/// change.</summary>
/// <param name="options">Null if the connection is not known yet.</param>
internal sealed class SettingsSource(KvClientOptions? options, SettingsLayout layout, ILogger logger)
    : IConfigurationSource, IHealthCheck
{
    private KvClientOptions? _options = options;
    private volatile SettingsProvider? _latest;

    public SettingsLayout Layout => layout;

    public ILogger Logger => logger;

    /// <summary>In a built host, this means optional settings without a connection string.</summary>
    public bool IsSkipped => _options is null;

    /// <summary>Null for the default.</summary>
    public TimeSpan? StartupTimeout { get; init; }

    /// <summary>Returns why the application's options are invalid. It is null until a host has started, and
    /// nothing is cached before.</summary>
    public Func<string?>? Validate { get; set; }

    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        // The configuration disposes its providers.
        var provider = new SettingsProvider(this, _options is null ? null : CreateLoader(_options, builder));
        return _latest = provider;
    }

    /// <summary>Loads the settings through another connection, and waits for them as at the start.</summary>
    public void Connect(KvClientOptions options, IConfigurationBuilder builder)
    {
        _options = options;
        _latest?.Replace(CreateLoader(options, builder));
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_latest!.Loader?.CheckHealth()
            ?? HealthCheckResult.Healthy("the optional settings have no connection string"));

    private SettingsLoader CreateLoader(KvClientOptions options, IConfigurationBuilder builder)
    {
        var sources = builder.Sources.OfType<SettingsSource>().ToList();
        var loader = new SettingsLoader(options, this, CacheFileOf(options, sources));
        loader.Earlier.AddRange(sources.Select(source => source._latest?.Loader).OfType<SettingsLoader>());
        return loader;
    }

    /// <summary>Sources that share a connection string get the files PATH, PATH.2 and so on.</summary>
    private string? CacheFileOf(KvClientOptions options, List<SettingsSource> sources)
    {
        if (options.CacheFile is not { Length: > 0 } path)
        {
            return null;
        }

        var earlier = sources.TakeWhile(one => one != this).Count(one => one._options?.CacheFile == path);
        return earlier == 0 ? path : $"{path}.{earlier + 1}";
    }
}
