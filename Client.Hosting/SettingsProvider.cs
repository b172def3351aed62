using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Settings from a view. Each reload replaces all of them, and the next one waits until the listeners have run, so that
/// options are bound from one revision.</summary>
internal sealed class SettingsProvider(KvClientOptions options, string prefix, bool isOptional, TimeSpan startupTimeout, ILogger logger)
    : ConfigurationProvider, IDisposable
{
    /// <summary>Three missed checks of the view.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly KvClient _client = new(options);
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvView? _view;
    private volatile KvException? _failure;
    private Task? _following;

    private string NotLoaded => $"cannot load the settings under {prefix}: {_failure?.Message ?? "the cluster did not respond in time"}";

    public override void Load()
    {
        if (_following is not null)
        {
            return;
        }

        _following = Task.Run(FollowAsync);
        Task.WhenAny(_settled.Task, _following).Wait(startupTimeout);
        if (_view is null && !isOptional)
        {
            Dispose();
            throw _failure is null or KvUnavailableException
                ? new KvUnavailableException(NotLoaded, _failure ?? _following.Exception?.InnerException)
                : new KvException(NotLoaded, _failure.StatusCode, _failure);
        }
    }

    public HealthCheckResult CheckHealth() => _view is { Age: var age, Current.Revision: var revision }
        ? new HealthCheckResult(
            age > AgeMax ? HealthStatus.Degraded : HealthStatus.Healthy, $"the settings were up to date {age.TotalSeconds:0} s ago",
            data: new Dictionary<string, object> { ["age"] = age, ["revision"] = revision })
        : HealthCheckResult.Degraded(NotLoaded);

    public void Dispose() => _client.Dispose();

    private async Task FollowAsync()
    {
        try
        {
            var view = await OpenAsync().ConfigureAwait(false);
            for (var snapshot = view.Current; ; snapshot = await view.WaitForChangeAsync(snapshot).ConfigureAwait(false))
            {
                Apply(snapshot);
                _view = view;
                _settled.TrySetResult();
            }
        }
        catch (ObjectDisposedException)
        {
            // The view has ended with the client.
        }
    }

    private async Task<KvView> OpenAsync()
    {
        while (true)
        {
            try
            {
                return await _client.OpenViewAsync(prefix).ConfigureAwait(false);
            }
            catch (KvException problem)
            {
                _failure = problem;
                logger.SettingsUnavailable(prefix, problem.Message);
                if (problem is not (KvUnavailableException or KvHistoryLostException))
                {
                    // Startup does not wait for a refusal, such as a wrong password, to pass.
                    _settled.TrySetResult();
                }

                await Task.Delay(RetryPause, options.TimeProvider).ConfigureAwait(false);
            }
        }
    }

    private void Apply(KvSnapshot snapshot)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, entry) in snapshot.Entries)
        {
            settings[key[prefix.Length..].TrimStart('/').Replace('/', ':')] = entry.Value.ToString();
        }

        if (settings.SequenceEqual(Data))
        {
            return;
        }

        Data = settings;
        try
        {
            OnReload();
        }
        catch (AggregateException problem)
        {
            // An invalid value must not keep its correction from arriving.
            logger.SettingsRejected(problem, prefix);
        }
    }
}
