using Kv.Client.Core.Host;
using Kv.Client.Core.Watches;

namespace Kv.Client.Settings;

/// <summary>Follows the settings of a program. A slow caller skips revisions. The feed ends with its
/// client.</summary>
internal sealed class SettingsFeed(SettingsReader reader)
{
    /// <summary>Three missed checks of a view.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(15);

    /// <summary>Keys that never stop changing must not hold back a reload for ever.</summary>
    private const int QuietPeriodsMax = 10;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private volatile KvView[] _views = [];
    private KvSnapshot[] _seen = [];
    private LoadedSettings? _latest;
    private bool _hasFailed;

    /// <summary>How long the keys must stay unchanged before a change is returned.</summary>
    public TimeSpan QuietPeriod { get; init; }

    /// <summary>After this time, unchanged settings are returned again if they are known to be
    /// current.</summary>
    public TimeSpan RepeatAfter { get; init; } = Durations.Forever;

    /// <summary>The time since the keys were last known to be current; null before they are read.</summary>
    public TimeSpan? Age => _views.Max(view => (TimeSpan?)view.Age);

    private IRuntime Runtime => reader.Client.Runtime;

    private KvSnapshot[] Current => Array.ConvertAll(_views, view => view.Current);

    /// <summary>Returns the current settings, and from then on waits for their next change. After an
    /// exception, call it again: it continues after a pause, or after the next change.</summary>
    /// <exception cref="KvException">The keys or their secrets cannot be read.</exception>
    /// <exception cref="InvalidDataException">The prefixes cannot be combined.</exception>
    public async Task<LoadedSettings> NextAsync(CancellationToken stop)
    {
        var (previous, repeat) = (_latest, new Deadline(Runtime, RepeatAfter));
        _latest = null;
        try
        {
            while (true)
            {
                await (_views.Length == 0 ? OpenAsync(stop) : WaitAsync(stop)).ConfigureAwait(false);
                if (await TryReadAsync(stop).ConfigureAwait(false) is { } settings
                    && (previous?.HasSameKeys(settings) != true || (repeat.IsOver && Age < AgeMax)))
                {
                    return _latest = settings;
                }
            }
        }
        catch (KvException)
        {
            _hasFailed = true;
            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task CloseAsync()
    {
        foreach (var view in Interlocked.Exchange(ref _views, []))
        {
            await view.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task OpenAsync(CancellationToken stop)
    {
        await Runtime.SleepAsync(_hasFailed ? RetryPause : TimeSpan.Zero, stop).ConfigureAwait(false);
        foreach (var range in reader.Scope.Reads)
        {
            // A refusal ends such a view, so that the caller learns of it.
            var opening = KvView.OpenAsync(reader.Client, range, ReloadAfter.Compaction, stop);
            _views = [.. _views, await opening.ConfigureAwait(false)];
        }
    }

    private async Task WaitAsync(CancellationToken stop)
    {
        using (var others = CancellationTokenSource.CreateLinkedTokenSource(stop))
        {
            var changes = _views.Zip(_seen, (view, seen) => view.WaitForChangeAsync(seen, others.Token));
            var first = await Task.WhenAny([.. changes, Runtime.SleepAsync(RepeatAfter, others.Token)])
                .ConfigureAwait(false);
            await others.CancelAsync().ConfigureAwait(false);
            await first.ConfigureAwait(false);
        }

        for (var periods = 0; periods < QuietPeriodsMax && !Current.SequenceEqual(_seen); periods++)
        {
            _seen = Current;
            await Runtime.SleepAsync(QuietPeriod, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null if a secret is newer than its view, which will receive that change.</summary>
    private async Task<LoadedSettings?> TryReadAsync(CancellationToken stop)
    {
        _seen = Current;
        try
        {
            // Several views may be at different revisions, so they only show when to read again.
            var reading = _seen is [var only]
                ? reader.CompleteAsync(only.Revision, [[.. only.Entries.Values.Select(one => one.Row)]], stop)
                : reader.ReadAsync(stop);
            return await reading.ConfigureAwait(false);
        }
        catch (KvConflictException)
        {
            return null;
        }
    }
}
