using Kv.Client.Settings;
using Kv.Common.Net;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.Exec;

/// <summary>Supplies the settings of exec from the cluster, or during an outage from the cache. It reports
/// the problems that do not stop the program.</summary>
internal sealed class ExecSource
{
    /// <summary>The limit for variables and files together.</summary>
    private const int BytesMax = 64 << 20;

    private const int WarningsMax = 100;

    private readonly Connection _connection;
    private readonly SettingsReader _reader;
    private readonly SettingsFeed _feed;
    private readonly SettingsCache? _cache;
    private readonly HashSet<string> _warnings = [];
    private LoadedSettings? _cached;

    /// <param name="cacheFile">Empty for no cache.</param>
    public ExecSource(Connection connection, SettingsScope scope, string cacheFile)
    {
        (_connection, _reader) = (connection, new(connection.Core, scope) { BytesMax = BytesMax });
        _cache = cacheFile.Length == 0 ? null : new(cacheFile, connection.Settings, scope);
        _feed = new(_reader)
        {
            QuietPeriod = TimeSpan.FromSeconds(1),
            RepeatAfter = _cache is null ? Durations.Forever : SettingsCache.SaveInterval,
        };
    }

    /// <summary>Returns the settings with which the program starts.</summary>
    /// <exception cref="KvException">Neither the cluster nor the cache supplies them.</exception>
    /// <exception cref="InvalidDataException">The prefixes cannot be combined.</exception>
    public async Task<LoadedSettings> LoadAsync()
    {
        try
        {
            await Connector.LogInAsync(_connection);
            return await _reader.ReadAsync(CancellationToken.None);
        }
        catch (KvException problem) when (_cache is not null)
        {
            var cause = problem is CtlException { InnerException: KvException login } ? login : problem;
            DeleteCacheAfter(cause);
            if (cause is KvUnavailableException)
            {
                UseCache(() => StartFrom(_cache.Load(), cause));
            }

            if (_cached is null)
            {
                throw;
            }

            return _cached;
        }
    }

    /// <summary>Waits for the next settings, through outages and refusals.</summary>
    public async Task<LoadedSettings> NextAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var settings = await _feed.NextAsync(stop);
                if (Interlocked.Exchange(ref _cached, null) is not null)
                {
                    Console.Error.WriteLine(
                        $"The cluster is available again, at revision {settings.Revision}");
                }

                return settings;
            }
            catch (KvUnavailableException) when (_cached is not null)
            {
                // The start has reported this outage.
            }
            catch (Exception problem) when (problem is KvException or InvalidDataException)
            {
                Refuse(problem);
                DeleteCacheAfter(problem);
            }
        }
    }

    /// <summary>Caches settings that the program gets.</summary>
    public void Accept(LoadedSettings settings)
    {
        _warnings.Clear();
        if (_cache is not null && !ReferenceEquals(settings, _cached))
        {
            UseCache(() => _cache.Save(settings));
        }
    }

    /// <summary>Reports why a running program does not get the newest settings.</summary>
    public void Refuse(Exception problem) => Warn($"the program keeps its settings: {problem.Message}");

    private void StartFrom(CacheContent content, KvException outage)
    {
        _cached = content.Settings;
        Warn($"degraded: starting with the cached settings of {content.Describe(DateTimeOffset.UtcNow)}, "
            + $"because the cluster is unavailable: {outage.Message}");
    }

    private void DeleteCacheAfter(Exception problem)
    {
        if (_cache is not null && SettingsCache.IsRevokedBy(problem))
        {
            UseCache(() => _cache.Delete());
        }
    }

    private void UseCache(Action act)
    {
        try
        {
            act();
        }
        catch (CacheException problem)
        {
            Warn(problem.Message);
        }
    }

    /// <summary>A lasting problem is reported once.</summary>
    private void Warn(string message)
    {
        if (_warnings.Count > WarningsMax)
        {
            _warnings.Clear();
        }

        if (_warnings.Add(message))
        {
            Console.Error.WriteLine(UrlText.WithoutCredentials($"Warning: {KeyText.Printable(message)}"));
        }
    }
}
