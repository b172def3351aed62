using Kv.Client.Settings;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Hands revisions to the application, and caches those that it accepts. Each reload replaces all
/// settings, and the next one waits until the listeners have run, so that options are bound from one
/// revision.</summary>
internal sealed class AppliedSettings(SettingsSource source, SettingsCache? cache)
{
    private readonly Lock _gate = new();
    private HashSet<string> _warnings = [];
    private volatile LoadedSettings? _current;
    private volatile CacheContent? _cached;
    private volatile InvalidDataException? _invalid;
    private volatile string? _problem;
    private string? _listenerProblem;
    private string? _cacheProblem;

    /// <summary>The settings in use, until they are saved or the user has lost its access.</summary>
    private LoadedSettings? _unsaved;
    private bool _isRevoked;

    public Func<IDictionary<string, string?>, bool> Publish { get; set; } = null!;

    public bool HasSettings => _current is not null;

    public long? Revision => _current?.Revision;

    /// <summary>Null unless the settings in use come from the cache.</summary>
    public CacheContent? Cached => _cached;

    /// <summary>Why the newest keys are not settings; null if they are.</summary>
    public InvalidDataException? Invalid => _invalid;

    private string Name => source.Layout.Name;

    private ILogger Logger => source.Logger;

    public void Apply(LoadedSettings loaded)
    {
        lock (_gate)
        {
            if (!TryPublish(loaded))
            {
                return;
            }

            if (_cached is not null)
            {
                Logger.LeavingCache(Name, loaded.Revision);
            }

            (_cached, _unsaved, _cacheProblem) = (null, loaded, null);
            Review();
        }
    }

    /// <summary>Returns false if the cluster has responded while the cache was read.</summary>
    public bool TryApply(CacheContent cached)
    {
        lock (_gate)
        {
            if (HasSettings || _invalid is not null || _isRevoked || !TryPublish(cached.Settings))
            {
                return false;
            }

            _cached = cached;
            return true;
        }
    }

    /// <summary>Returns the settings in the cache, or null if there are none.</summary>
    public IDictionary<string, string?>? ReadCache()
    {
        try
        {
            return cache is null ? null : source.Layout.Read(cache.Load().Settings, _ => { });
        }
        catch (CacheException problem)
        {
            Logger.CacheFailed(Name, problem.Message);
            return null;
        }
    }

    /// <summary>Keeps the settings in use, because the newest keys are not settings.</summary>
    public void Refuse(InvalidDataException problem)
    {
        _invalid = problem;
        Logger.SettingsInvalid(Name, problem.Message);
    }

    /// <summary>Deletes the cache, because the cluster has refused the user.</summary>
    public void Revoke()
    {
        lock (_gate)
        {
            (_unsaved, _isRevoked) = (null, true);
            UseCache(file =>
            {
                if (file.Delete())
                {
                    Logger.CacheDeleted(Name);
                }
            });
        }
    }

    /// <summary>Validates the application's options, and caches the settings if they pass. Another source
    /// can change the result, so the health check also calls this. Returns null if all is well.</summary>
    public string? Review()
    {
        // A slow listener must not block the health check.
        if (!_gate.TryEnter())
        {
            return _problem;
        }

        try
        {
            if (source.Validate is { } validate && _current is { } current && _cached is null)
            {
                _problem = FindRejection(current, validate) ?? Save();
            }

            return _problem;
        }
        finally
        {
            _gate.Exit();
        }
    }

    private string? FindRejection(LoadedSettings current, Func<string?> validate)
    {
        if ((validate() ?? _listenerProblem) is not { } reason)
        {
            return null;
        }

        // The binder quotes a value that it cannot convert.
        reason = source.Layout.SecretsIn(current).Where(secret => secret.Length > 0)
            .OrderByDescending(secret => secret.Length)
            .Aggregate(reason, (text, secret) => text.Replace(secret, "***", StringComparison.Ordinal));
        var problem = $"the application has rejected revision {current.Revision}: {reason}";
        if (problem != _problem)
        {
            Logger.SettingsRejected(current.Revision, Name, reason);
        }

        return problem;
    }

    private string? Save()
    {
        if (_unsaved is { } settings)
        {
            UseCache(file =>
            {
                file.Save(settings);
                _unsaved = null;
            });
        }

        return _cacheProblem;
    }

    private void UseCache(Action<SettingsCache> act)
    {
        try
        {
            if (cache is not null)
            {
                act(cache);
            }

            _cacheProblem = null;
        }
        catch (CacheException problem)
        {
            if (_cacheProblem != problem.Message)
            {
                Logger.CacheFailed(Name, _cacheProblem = problem.Message);
            }
        }
    }

    private bool TryPublish(LoadedSettings loaded)
    {
        try
        {
            var settings = Read(loaded);
            (_current, _invalid) = (loaded, null);
            _listenerProblem = Publish(settings) ? null : _listenerProblem;
        }
        catch (InvalidDataException problem)
        {
            Refuse(problem);
            return false;
        }
        catch (AggregateException problem)
        {
            // An invalid value must not keep its correction from arriving.
            var cause = problem.Flatten().InnerExceptions[0];
            _listenerProblem = $"{cause.GetType().Name}: {cause.Message}";
        }

        return true;
    }

    /// <summary>Logs each warning once for as long as it applies.</summary>
    private IDictionary<string, string?> Read(LoadedSettings loaded)
    {
        HashSet<string> warnings = [];
        var settings = source.Layout.Read(loaded, warning => warnings.Add(warning));
        foreach (var warning in warnings.Except(_warnings))
        {
            Logger.SettingsAmbiguous(Name, warning);
        }

        _warnings = warnings;
        return settings;
    }
}
