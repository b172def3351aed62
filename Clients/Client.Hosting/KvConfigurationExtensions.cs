using Kv.Client;
using Kv.Client.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Microsoft.Extensions.Configuration;

/// <summary>Adds settings from Kv to any configuration. They reload when they change, until the configuration is disposed.</summary>
public static class KvConfigurationExtensions
{
    /// <summary>Loads the keys with a prefix. With the prefix app/, the key app/Mail/Host is the setting Mail:Host.</summary>
    /// <param name="prefix">If it ends with a letter or digit, it names a folder: app means app/.</param>
    /// <param name="optional">Whether the configuration is built without these settings if they cannot be loaded. They then arrive
    /// later.</param>
    /// <param name="startupTimeout">How long to wait for an unavailable cluster. The default is 30 seconds,
    /// or 5 for optional settings.</param>
    /// <param name="configure">Changes the options from the connection string. Set a logger factory here to see warnings.</param>
    public static IConfigurationBuilder AddKv(
        this IConfigurationBuilder builder, string connectionString, string prefix, bool optional = false, TimeSpan? startupTimeout = null,
        Action<KvClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return builder.Add(Source(connectionString, new SettingsLayout.Keys(prefix), optional, startupTimeout, configure));
    }

    /// <summary>Loads one key whose value is a JSON file. It binds exactly like the file. The other parameters are as for
    /// <see cref="AddKv"/>. As with a file, invalid JSON fails the build even if it is optional.</summary>
    public static IConfigurationBuilder AddKvJson(
        this IConfigurationBuilder builder, string connectionString, string key, bool optional = false, TimeSpan? startupTimeout = null,
        Action<KvClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return builder.Add(Source(connectionString, new SettingsLayout.Json(key, optional), optional, startupTimeout, configure));
    }

    private static SettingsSource Source(
        string connectionString, SettingsLayout layout, bool optional, TimeSpan? startupTimeout, Action<KvClientOptions>? configure)
    {
        var options = KvClientOptions.Parse(connectionString);
        configure?.Invoke(options);
        var logger = options.LoggerFactory?.CreateLogger(KvClient.ActivitySourceName) ?? NullLogger.Instance;
        return new(options, known => new SettingsLoader(known, layout, optional, startupTimeout, logger));
    }
}
