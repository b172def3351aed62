using Kv.Client.Core.Host;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

/// <summary>Settings from a view. Each reload replaces all of them, and the next one waits until the
/// listeners have run, so that options are bound from one revision.</summary>
internal sealed class SettingsLoader(
    KvClientOptions options, SettingsLayout layout, bool isOptional, TimeSpan? startupTimeout, ILogger logger)
    : IDisposable
{
    /// <summary>Three missed checks of the view.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly KvClient _client = new(options);
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvView? _view;
    private volatile KvException? _failure;
    private volatile InvalidDataException? _invalid;
    private HashSet<string> _warnings = [];
    private volatile bool _isDisposed;
    private Task? _following;

    /// <summary>The loaders whose wait optional settings do not repeat. Empty after loading.</summary>
    public List<SettingsLoader> Earlier { get; } = [];

    private TimeSpan StartupTimeout => startupTimeout ?? TimeSpan.FromSeconds(isOptional ? 5 : 30);

    private string NotLoaded =>
        $"cannot load the settings under {layout.Name}: "
        + (_invalid?.Message ?? _failure?.Message ?? "the cluster did not respond in time");

    /// <param name="publish">Called with all settings of a revision, and runs the listeners.</param>
    public void Load(Action<IDictionary<string, string?>> publish)
    {
        if (_following is not null)
        {
            return;
        }

        // The first read belongs to the caller's trace, but the listeners of later reloads do not.
        var opening = Task.Run(() => PersistAsync(() => layout.OpenAsync(_client)));
        _following = SystemRuntime.RunDetached(() => FollowAsync(opening, publish));
        var hasWaited = isOptional && Earlier.Exists(one => one.HasWaitedInVain(options, StartupTimeout));
        Earlier.Clear();
        var wait = hasWaited ? TimeSpan.Zero : StartupTimeout;
        if (!Task.WhenAny(_settled.Task, _following).Wait(wait) && isOptional)
        {
            logger.StartingWithoutSettings(layout.Name, wait.TotalSeconds);
        }

        if (_invalid is { } invalid)
        {
            Dispose();
            throw new InvalidDataException(NotLoaded, invalid);
        }

        if (_view is null && !isOptional)
        {
            Dispose();
            var failure = _failure;
            throw failure is null or KvUnavailableException
                ? new KvUnavailableException(NotLoaded, failure ?? _following.Exception?.InnerException)
                : new KvException(NotLoaded, failure.StatusCode, failure);
        }
    }

    public HealthCheckResult CheckHealth() =>
        _invalid is null && _failure is null && _view is { Age: var age, Current.Revision: var revision }
        ? new HealthCheckResult(
            age > AgeMax ? HealthStatus.Degraded : HealthStatus.Healthy,
            $"the settings were up to date {age.TotalSeconds:0} s ago",
            data: new Dictionary<string, object> { ["age"] = age, ["revision"] = revision })
        : HealthCheckResult.Degraded(NotLoaded);

    public void Dispose()
    {
        _isDisposed = true;
        _client.Dispose();
    }

    private bool HasWaitedInVain(KvClientOptions cluster, TimeSpan time) =>
        _following is not null && !_settled.Task.IsCompleted && !_isDisposed
        && time != Timeout.InfiniteTimeSpan && time <= StartupTimeout
        && cluster.Endpoints.SequenceEqual(options.Endpoints) && cluster.Profile == options.Profile;

    private async Task FollowAsync(Task<KvView> opening, Action<IDictionary<string, string?>> publish)
    {
        try
        {
            var view = await opening.ConfigureAwait(false);
            var known = new SettingsSecrets(_client);
            while (true)
            {
                // Each attempt takes the newest keys, in which an unreadable secret may be corrected.
                var (snapshot, secrets) = await PersistAsync(async () =>
                {
                    var newest = view.Current;
                    return (newest, await known.TryReadAsync(newest).ConfigureAwait(false));
                }).ConfigureAwait(false);
                if (secrets is not null)
                {
                    Apply(snapshot, secrets, publish);
                    (_view, _failure) = (view, null);
                    _settled.TrySetResult();
                }

                await view.WaitForChangeAsync(snapshot).ConfigureAwait(false);
            }
        }
        catch (ObjectDisposedException)
        {
            // The view has ended with the client.
        }
    }

    /// <summary>Repeats a read until it succeeds, and reports each failure.</summary>
    private async Task<T> PersistAsync<T>(Func<Task<T>> read)
    {
        while (true)
        {
            try
            {
                return await read().ConfigureAwait(false);
            }
            catch (KvException problem)
            {
                _failure = problem;
                logger.SettingsUnavailable(layout.Name, problem.Message);
                if (problem is not (KvUnavailableException or KvHistoryLostException))
                {
                    // Startup does not wait for a refusal, such as a wrong password, to pass.
                    _settled.TrySetResult();
                }

                await Task.Delay(RetryPause, options.TimeProvider).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns null if the settings are invalid. Logs each warning once for as long as it
    /// applies.</summary>
    private IDictionary<string, string?>? Read(
        KvSnapshot snapshot, IReadOnlyDictionary<string, KvSecret> secrets)
    {
        try
        {
            HashSet<string> warnings = [];
            var settings = layout.Read(snapshot, secrets, warning => warnings.Add(warning));
            foreach (var warning in warnings.Except(_warnings))
            {
                logger.SettingsAmbiguous(layout.Name, warning);
            }

            (_warnings, _invalid) = (warnings, null);
            return settings;
        }
        catch (InvalidDataException problem)
        {
            _invalid = problem;
            logger.SettingsInvalid(layout.Name, problem.Message);
            return null;
        }
    }

    private void Apply(
        KvSnapshot snapshot, IReadOnlyDictionary<string, KvSecret> secrets,
        Action<IDictionary<string, string?>> publish)
    {
        if (Read(snapshot, secrets) is not { } settings)
        {
            return;
        }

        try
        {
            publish(settings);
        }
        catch (AggregateException problem)
        {
            // An invalid value must not keep its correction from arriving.
            logger.SettingsRejected(problem, layout.Name);
        }
    }
}
