using Kv.Client;
using Kv.Client.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Microsoft.Extensions.Configuration;

/// <summary>Adds settings from Kv to any configuration. They reload when they change, until the configuration is disposed.</summary>
public static class KvConfigurationExtensions
{
    /// <summary>Loads the keys with a prefix. With the prefix app/, the key app/Mail/Host is the setting Mail:Host.</summary>
    /// <param name="connectionString">If it is null or empty, optional settings are skipped.</param>
    /// <param name="prefix">If it ends with a letter or digit, it names a folder: app means app/.</param>
    /// <param name="optional">Whether the configuration is built without these settings if they cannot be
    /// loaded, or have no keys. They then arrive later.</param>
    /// <param name="startupTimeout">How long to wait for an unavailable cluster. The default is 30 seconds,
    /// 5 for optional settings, and 3 if there is a cache to start from.</param>
    /// <param name="configure">Changes the options from the connection string. Set a logger factory here to see warnings.</param>
    public static IConfigurationBuilder AddKv(
        this IConfigurationBuilder builder, string? connectionString, string prefix, bool optional = false,
        TimeSpan? startupTimeout = null, Action<KvClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return builder.AddKv(connectionString, [prefix], optional, startupTimeout, configure);
    }

    /// <summary>Loads the keys of several prefixes at one revision. A later prefix wins, and its lists
    /// replace earlier ones. The other parameters are as for one prefix.</summary>
    public static IConfigurationBuilder AddKv(
        this IConfigurationBuilder builder, string? connectionString, IReadOnlyList<string> prefixes,
        bool optional = false, TimeSpan? startupTimeout = null, Action<KvClientOptions>? configure = null) =>
        Add(builder, connectionString, SettingsLayout.Keys.Of(prefixes, optional), startupTimeout, configure);

    /// <summary>Loads one key whose value is a JSON file. It binds exactly like the file. The other parameters are as for
    /// AddKv. As with a file, invalid JSON fails the build even if it is optional.</summary>
    public static IConfigurationBuilder AddKvJson(
        this IConfigurationBuilder builder, string? connectionString, string key, bool optional = false,
        TimeSpan? startupTimeout = null, Action<KvClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return Add(
            builder, connectionString, new SettingsLayout.Json(key, optional), startupTimeout, configure);
    }

    private static IConfigurationBuilder Add(
        IConfigurationBuilder builder, string? connectionString, SettingsLayout layout,
        TimeSpan? startupTimeout, Action<KvClientOptions>? configure)
    {
        if (layout.IsOptional && string.IsNullOrWhiteSpace(connectionString))
        {
            return builder;
        }

        var options = KvClientOptions.Parse(connectionString!);
        configure?.Invoke(options);
        var logger = options.LoggerFactory?.CreateLogger(KvClient.ActivitySourceName) ?? NullLogger.Instance;
        // Without a host, there are no options to validate.
        return builder.Add(new SettingsSource(options, layout, logger)
        {
            StartupTimeout = startupTimeout,
            Validate = static () => null,
        });
    }
}
