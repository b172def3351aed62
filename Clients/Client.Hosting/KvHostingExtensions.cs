using System.Diagnostics.CodeAnalysis;
using Kv.Client;
using Kv.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds Kv to an application.</summary>
public static class KvHostingExtensions
{
    private static readonly string[] Tags = ["kv"];

    /// <summary>Registers a <see cref="KvClient"/> with the name as its service key, and a health check with that name. The first
    /// client is also available without a key. Both can be requested as <see cref="IKvClient"/>. During an
    /// outage the check is degraded, so that a load balancer does not remove every instance.</summary>
    /// <param name="connectionName">The name under ConnectionStrings in the configuration.</param>
    /// <param name="configure">Changes the options from the connection string.</param>
    public static IHostApplicationBuilder AddKvClient(this IHostApplicationBuilder builder, string connectionName, Action<KvClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        builder.Services.AddKeyedSingleton(connectionName, (services, _) =>
        {
            var options = ReadOptions(services.GetRequiredService<IConfiguration>(), connectionName, configure is not null);
            options.LoggerFactory = services.GetService<ILoggerFactory>();
            configure?.Invoke(options);
            return new KvClient(options);
        });
        builder.Services.TryAddSingleton(services => services.GetRequiredKeyedService<KvClient>(connectionName));
        var client = new ClientRegistration(builder.Services, connectionName);
        client.Add();
        var ping = new ClusterPing();
        builder.Services.AddHealthChecks()
            .Add(new HealthCheckRegistration(connectionName, CreateCheck, HealthStatus.Degraded, Tags));
        return builder;

        IHealthCheck CreateCheck(IServiceProvider services)
        {
            // An application with optional settings is meant to run without a connection string.
            var sources = services.GetKeyedServices<SettingsSource>(connectionName);
            return configure is null && sources.FirstOrDefault(source => source.IsSkipped) is { } skipped
                ? skipped
                : new ClusterHealthCheck(client.Resolve(services), ping);
        }
    }

    /// <summary>Loads the keys with a prefix as settings, and reloads them when they change. With the prefix app/, the key
    /// app/Mail/Host is the setting Mail:Host. Also adds the health check <c>connectionName:prefix</c>, which is degraded while the
    /// settings may be stale.</summary>
    /// <param name="connectionName">The name under ConnectionStrings. The settings load at once if the
    /// configuration has that entry. If a later source adds or changes the entry, they load when the host is
    /// built.</param>
    /// <param name="prefix">If it ends with a letter or digit, it names a folder: app means app/.</param>
    /// <param name="optional">Whether the application starts without these settings if they cannot be
    /// loaded, have no keys, or have no connection string.</param>
    /// <param name="startupTimeout">How long to wait for an unavailable cluster. The default is 30 seconds,
    /// 5 for optional settings, and 3 if there is a cache to start from.</param>
    /// <param name="configure">Changes the options from the connection string. The source has its own client.</param>
    /// <exception cref="KvException">Required settings cannot be loaded.</exception>
    /// <exception cref="InvalidDataException">Required settings have no keys.</exception>
    public static IHostApplicationBuilder AddKvConfiguration(
        this IHostApplicationBuilder builder, string connectionName, string prefix, bool optional = false, TimeSpan? startupTimeout = null,
        Action<KvClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return builder.AddKvConfiguration(connectionName, [prefix], optional, startupTimeout, configure);
    }

    /// <summary>Loads the keys of several prefixes at one revision, and combines them like kvctl exec. A
    /// later prefix wins, and its lists replace earlier ones. The name of the health check has the prefixes
    /// with commas between them. The other parameters are as for one prefix.</summary>
    /// <exception cref="KvException">Required settings cannot be loaded.</exception>
    /// <exception cref="InvalidDataException">A required prefix has no keys, or two prefixes contradict each
    /// other.</exception>
    public static IHostApplicationBuilder AddKvConfiguration(
        this IHostApplicationBuilder builder, string connectionName, IReadOnlyList<string> prefixes,
        bool optional = false, TimeSpan? startupTimeout = null, Action<KvClientOptions>? configure = null) =>
        AddSettings(
            builder, connectionName, SettingsLayout.Keys.Of(prefixes, optional), startupTimeout, configure);

    /// <summary>Loads one key whose value is a JSON file, such as appsettings.json, and reloads it when it changes. It binds exactly
    /// like the file. The other parameters and the health check are as for AddKvConfiguration.</summary>
    /// <exception cref="KvException">Required settings cannot be loaded.</exception>
    /// <exception cref="InvalidDataException">The value is not valid JSON, or a required key does not
    /// exist.</exception>
    public static IHostApplicationBuilder AddKvJsonConfiguration(
        this IHostApplicationBuilder builder, string connectionName, string key, bool optional = false, TimeSpan? startupTimeout = null,
        Action<KvClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return AddSettings(
            builder, connectionName, new SettingsLayout.Json(key, optional), startupTimeout, configure);
    }

    /// <summary>Runs a service on only one instance of the application at a time. It gets a new scope each time this instance becomes
    /// the leader.</summary>
    /// <param name="electionName">The election in which the instances compete. Its value is the leader's machine name and process
    /// id.</param>
    /// <param name="connectionName">The client to use; by default, the first one.</param>
    public static IServiceCollection AddKvLeaderService<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this IServiceCollection services, string electionName, string? connectionName = null)
        where TService : class, IKvLeaderService
    {
        ArgumentException.ThrowIfNullOrEmpty(electionName);
        services.TryAddScoped<TService>();
        return services.AddSingleton<IHostedService>(provider => new LeaderRunner<TService>(
            provider.GetKeyedService<IKvClient>(connectionName) ?? provider.GetRequiredKeyedService<KvClient>(connectionName), electionName, provider,
            provider.GetRequiredService<ILoggerFactory>().CreateLogger(KvClient.ActivitySourceName)));
    }

    /// <summary>Runs a task on one instance of the application at each scheduled time, in a new scope.
    /// Scripts and kvctl can share the task.</summary>
    /// <param name="connectionName">The client to use; by default, the first one.</param>
    /// <exception cref="ArgumentException">The name, the schedule or the time zone is invalid.</exception>
    public static IServiceCollection AddKvScheduledTask<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TTask>(
        this IServiceCollection services, string name, KvTaskOptions options, string? connectionName = null)
        where TTask : class, IKvScheduledTask
    {
        ArgumentNullException.ThrowIfNull(options);
        _ = options.ToCall(name);
        services.TryAddScoped<TTask>();
        return services.AddSingleton<IHostedService>(provider => new ScheduledRunner<TTask>(
            provider.GetRequiredKeyedService<KvClient>(connectionName), name, options, provider,
            provider.GetRequiredService<ILoggerFactory>().CreateLogger(KvClient.ActivitySourceName)));
    }

    private static IHostApplicationBuilder AddSettings(
        IHostApplicationBuilder builder, string connectionName, SettingsLayout layout,
        TimeSpan? startupTimeout, Action<KvClientOptions>? configure)
    {
        var log = new DeferredLog();
        var configuration = builder.Configuration;
        var used = configuration.GetConnectionString(connectionName);
        var first = Read(mayBeMissing: true);
        var isKnown = !string.IsNullOrEmpty(used) || NamesCluster(first);
        var source = new SettingsSource(isKnown ? first : null, layout, log)
        {
            StartupTimeout = startupTimeout,
        };
        configuration.Add(source);
        builder.Services.AddKeyedSingleton(connectionName, source);
        // WebApplicationFactory adds its sources while the host is built. The host then reads its options,
        // before the application can use any service.
        builder.Services.Configure<HostOptions>(_ =>
        {
            if (isKnown && !IsOverridden(configuration, connectionName, used))
            {
                return;
            }

            var options = Read(mayBeMissing: configure is not null || layout.IsOptional);
            (isKnown, used) = (true, configuration.GetConnectionString(connectionName));
            if (layout.IsOptional && string.IsNullOrEmpty(used) && !NamesCluster(options))
            {
                log.SkippingSettings(layout.Name, connectionName);
            }
            else
            {
                source.Connect(options, configuration);
            }
        });
        SettingsValidation.AddTo(builder.Services);
        builder.Services.AddSingleton<IHostedService>(services => log.Attach(services.GetRequiredService<ILoggerFactory>()));
        builder.Services.AddHealthChecks().Add(new HealthCheckRegistration($"{connectionName}:{layout.Name}", source, null, Tags));
        return builder;

        KvClientOptions Read(bool mayBeMissing)
        {
            var options = ReadOptions(configuration, connectionName, mayBeMissing);
            options.LoggerFactory = log;
            configure?.Invoke(options);
            return options;
        }
    }

    private static bool NamesCluster(KvClientOptions options) =>
        !string.IsNullOrEmpty(options.Profile) || options.Endpoints.Count > 0;

    /// <summary>A connection string stored in Kv does not redirect the source that loads it.</summary>
    private static bool IsOverridden(IConfiguration configuration, string name, string? used) =>
        configuration.GetConnectionString(name) is { Length: > 0 } text && text != used
        && (configuration as IConfigurationRoot)?.Providers
            .LastOrDefault(one => one.TryGet($"ConnectionStrings:{name}", out _)) is not SettingsProvider;

    private static KvClientOptions ReadOptions(IConfiguration configuration, string name, bool mayBeMissing) =>
        configuration.GetConnectionString(name) is { Length: > 0 } text ? KvClientOptions.Parse(text)
        : mayBeMissing ? new KvClientOptions()
        : throw new InvalidOperationException($"the setting ConnectionStrings:{name} is missing");
}
