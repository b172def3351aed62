using System.Threading.Channels;
using Kv.Client.Settings;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class SettingsFeedTests(SharedServer server) : IDisposable
{
    private static readonly TimeSpan Held = TimeSpan.FromHours(1);

    private readonly HeldClock _clock = new();
    private KvClient? _client;

    public void Dispose() => _client?.Dispose();

    [Fact]
    public async Task Changes_within_the_quiet_period_arrive_as_one()
    {
        await server.Client.Transaction().Put("burst/key", "0").Put("burst2/cert", "0").CommitAsync();
        var feed = new SettingsFeed(ReaderOf("burst/", "burst2/")) { QuietPeriod = Held };
        await feed.NextAsync(CancellationToken.None);

        var next = feed.NextAsync(CancellationToken.None);
        await server.Client.PutAsync("burst/key", "1");
        var endPeriod = await _clock.Timers.Reader.ReadAsync().AsTask().WaitAsync(Eventually.TimeLimit);
        await server.Client.PutAsync("burst2/cert", "1");
        endPeriod();

        var settings = await PassTimeUntilAsync(next);
        Assert.Equal("11", string.Concat(settings.Items.Select(item => (char)item.Value[0])));
    }

    [Fact]
    public async Task Unchanged_settings_are_repeated_so_that_a_cache_stays_fresh()
    {
        await server.Client.PutAsync("repeat/A", "1");
        var feed = new SettingsFeed(ReaderOf("repeat/")) { RepeatAfter = TimeSpan.FromMilliseconds(1) };
        var first = await feed.NextAsync(CancellationToken.None);

        var second = await feed.NextAsync(CancellationToken.None).WaitAsync(Eventually.TimeLimit);

        Assert.True(second.HasSameKeys(first));
    }

    private SettingsReader ReaderOf(params string[] prefixes)
    {
        var options = KvClientOptions.Parse(server.ConnectionString);
        options.TimeProvider = _clock;
        _client = new(options);
        return new(_client.Connection.Core, new(prefixes));
    }

    private async Task<LoadedSettings> PassTimeUntilAsync(Task<LoadedSettings> next)
    {
        await Eventually.Holds(
            () =>
            {
                _ = _clock.Timers.Reader.TryRead(out var fire);
                fire?.Invoke();
                return next.IsCompleted;
            },
            "the settings arrive");
        return await next;
    }

    /// <summary>Lets the test fire the timers that have the length <see cref="Held"/>.</summary>
    private sealed class HeldClock : TimeProvider
    {
        public Channel<Action> Timers { get; } = Channel.CreateUnbounded<Action>();

        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == Held)
            {
                Timers.Writer.TryWrite(() => callback(state));
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
