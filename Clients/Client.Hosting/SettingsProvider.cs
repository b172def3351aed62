using Microsoft.Extensions.Configuration;

namespace Kv.Client.Hosting;

/// <summary>Holds the settings of a source. If the source gets another connection, the provider replaces
/// its loader, because replacing the provider would reload all other sources of the configuration.</summary>
internal sealed class SettingsProvider(SettingsSource source, SettingsLoader? first)
    : ConfigurationProvider, IDisposable
{
    private readonly Lock _gate = new();
    private volatile SettingsLoader? _loader = first;

    public SettingsSource Source => source;

    /// <summary>Null until the source has a connection.</summary>
    public SettingsLoader? Loader => _loader;

    public static IEnumerable<SettingsProvider> AllOf(IConfiguration? configuration) =>
        (configuration as IConfigurationRoot)?.Providers.OfType<SettingsProvider>() ?? [];

    /// <summary>Shows the cached settings, if there are any, while a function runs. No listener is told, so
    /// this is only for the start of a host.</summary>
    public T WithCachedSettings<T>(Func<T> run)
    {
        var cached = _loader?.Applied.ReadCache();
        lock (_gate)
        {
            var current = Data;
            try
            {
                Data = cached ?? current;
                return run();
            }
            finally
            {
                Data = current;
            }
        }
    }

    public override void Load()
    {
        if (_loader is { } loader)
        {
            loader.Load(settings => Publish(loader, settings));
        }
    }

    /// <summary>Discards the settings, and loads those of another connection.</summary>
    public void Replace(SettingsLoader loader)
    {
        _loader?.Dispose();
        lock (_gate)
        {
            _loader = loader;
        }

        Publish(loader, new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase));
        Load();
    }

    public void Dispose() => _loader?.Dispose();

    private bool Publish(SettingsLoader loader, IDictionary<string, string?> settings)
    {
        lock (_gate)
        {
            if (loader != _loader || (settings.Count == Data.Count && settings.All(IsKnown)))
            {
                return false;
            }

            Data = settings;
        }

        OnReload();
        return true;
    }

    private bool IsKnown(KeyValuePair<string, string?> setting) =>
        Data.TryGetValue(setting.Key, out var value) && value == setting.Value;
}
