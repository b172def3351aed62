using Kv.Client.Core.Host;
using Kv.Client.Settings;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Loads the settings of a source through one connection, or at first from its cache, and then
/// follows them.</summary>
internal sealed class SettingsLoader : IDisposable
{
    private readonly KvClientOptions _options;
    private readonly SettingsSource _source;
    private readonly KvClient _client;
    private readonly SettingsFeed _feed;
    private readonly SettingsCache? _cache;
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvException? _failure;
    private volatile bool _isDisposed;
    private Task? _following;

    /// <param name="cacheFile">Null for no cache.</param>
    public SettingsLoader(KvClientOptions options, SettingsSource source, string? cacheFile)
    {
        (_options, _source, _client) = (options, source, new(options));
        var (connection, scope) = (_client.Connection, source.Layout.Scope);
        _cache = cacheFile is null ? null : new(cacheFile, connection.Settings, scope);
        _feed = new(new(connection.Core, scope))
        {
            RepeatAfter = _cache is null ? Durations.Forever : SettingsCache.SaveInterval,
        };
        Applied = new(source, _cache);
    }

    /// <summary>The loaders whose wait this one does not repeat. Empty after loading.</summary>
    public List<SettingsLoader> Earlier { get; } = [];

    public AppliedSettings Applied { get; }

    private string Name => _source.Layout.Name;

    private ILogger Logger => _source.Logger;

    private TimeSpan CacheTimeout => _source.StartupTimeout ?? TimeSpan.FromSeconds(3);

    private TimeSpan StartupTimeout =>
        _source.StartupTimeout ?? TimeSpan.FromSeconds(_source.Layout.IsOptional ? 5 : 30);

    private string NotLoaded =>
        $"cannot load the settings under {Name}: "
        + (Applied.Invalid?.Message ?? _failure?.Message ?? "the cluster did not respond in time");

    /// <param name="publish">Called with all settings of a revision. It runs the listeners and returns true,
    /// unless no value has changed.</param>
    public void Load(Func<IDictionary<string, string?>, bool> publish)
    {
        if (_following is not null)
        {
            return;
        }

        Applied.Publish = publish;
        // The first read belongs to the caller's trace, but the listeners of later reloads do not.
        var first = Task.Run(NextAsync);
        _following = SystemRuntime.RunDetached(() => FollowAsync(first));
        var cacheProblem = WaitForStart(Task.WhenAny(_settled.Task, _following));
        Earlier.Clear();
        if (Applied.Invalid is { } invalid)
        {
            Dispose();
            throw new InvalidDataException(NotLoaded, invalid);
        }

        if (!Applied.HasSettings && !_source.Layout.IsOptional)
        {
            Dispose();
            var failure = _failure;
            var message = cacheProblem is null ? NotLoaded : $"{NotLoaded}; {cacheProblem}";
            throw failure is null or KvUnavailableException
                ? new KvUnavailableException(message, failure ?? _following.Exception?.InnerException)
                : new KvException(message, failure.StatusCode, failure);
        }
    }

    public HealthCheckResult CheckHealth()
    {
        if (Applied.Cached is { } cached)
        {
            var origin = cached.Describe(_options.TimeProvider.GetUtcNow());
            return HealthCheckResult.Degraded($"using the cached settings of {origin}; {NotLoaded}");
        }

        if (Applied is not { Invalid: null, Revision: { } revision } || _failure is not null
            || _feed.Age is not { } age)
        {
            return HealthCheckResult.Degraded(NotLoaded);
        }

        var problem = Applied.Review();
        return new(
            problem is not null || age > SettingsFeed.AgeMax ? HealthStatus.Degraded : HealthStatus.Healthy,
            problem ?? $"the settings were up to date {age.TotalSeconds:0} s ago",
            data: new Dictionary<string, object> { ["age"] = age, ["revision"] = revision });
    }

    public void Dispose()
    {
        _isDisposed = true;
        _client.Dispose();
    }

    /// <summary>Returns why the cache was needed, but could not be used.</summary>
    private string? WaitForStart(Task settled)
    {
        var wait = _source.Layout.IsOptional ? Unspent(StartupTimeout) : StartupTimeout;
        var (brief, cacheProblem) = (Unspent(CacheTimeout), (string?)null);
        if (_cache is not null && !settled.Wait(brief))
        {
            try
            {
                StartFrom(_cache.Load());
                return null;
            }
            catch (CacheException problem)
            {
                Logger.CacheFailed(Name, cacheProblem = problem.Message);
            }
        }

        var rest = cacheProblem is null ? wait : Durations.Max(wait - brief, TimeSpan.Zero);
        if (!settled.Wait(rest) && _source.Layout.IsOptional)
        {
            Logger.StartingWithoutSettings(Name, wait.TotalSeconds);
        }

        return cacheProblem;
    }

    private void StartFrom(CacheContent cached)
    {
        if (Applied.TryApply(cached))
        {
            Logger.StartingFromCache(Name, cached.Describe(_options.TimeProvider.GetUtcNow()));
        }
    }

    /// <summary>An earlier source may have just waited for the same cluster in vain.</summary>
    private TimeSpan Unspent(TimeSpan time) =>
        Earlier.Exists(one => one.HasWaitedInVain(_options, time)) ? TimeSpan.Zero : time;

    private bool HasWaitedInVain(KvClientOptions cluster, TimeSpan time) =>
        _following is not null && !_settled.Task.IsCompleted && !_isDisposed
        && time != Timeout.InfiniteTimeSpan && time <= StartupTimeout
        && cluster.Endpoints.SequenceEqual(_options.Endpoints) && cluster.Profile == _options.Profile;

    private async Task FollowAsync(Task<LoadedSettings> first)
    {
        try
        {
            for (var next = first; ; next = NextAsync())
            {
                Applied.Apply(await next.ConfigureAwait(false));
                _failure = null;
                _settled.TrySetResult();
            }
        }
        catch (ObjectDisposedException)
        {
            // The views have ended with the client.
        }
    }

    /// <summary>Waits for the next settings, and reports each failure until then.</summary>
    private async Task<LoadedSettings> NextAsync()
    {
        while (true)
        {
            try
            {
                return await _feed.NextAsync(CancellationToken.None).ConfigureAwait(false);
            }
            catch (InvalidDataException problem)
            {
                Applied.Refuse(problem);
                _settled.TrySetResult();
            }
            catch (KvException problem)
            {
                Report(problem);
            }
        }
    }

    private void Report(KvException problem)
    {
        _failure = problem;
        Logger.SettingsUnavailable(Name, problem.Message);
        if (SettingsCache.IsRevokedBy(problem))
        {
            Applied.Revoke();
        }

        if (problem is not (KvUnavailableException or KvHistoryLostException))
        {
            // Startup does not wait for a refusal, such as a wrong password, to pass.
            _settled.TrySetResult();
        }
    }
}
