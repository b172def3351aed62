namespace Kv.Client.Tests.Faults;

internal class LibraryDriver(Access access, string name = "library") : Driver(name)
{
    private KvLock? _held;

    public KvClient Client { get; } = new($"{access.ConnectionString};Timeout=20;LockTimeToLive={LockSeconds}");

    public override async Task<Outcome> PutAsync(string key) => await Record.ExceptionAsync(() => Client.PutAsync(key, "x")) switch
    {
        null => Outcome.Applied,
        KvOutcomeUnknownException => Outcome.Unknown,
        KvUnavailableException => Outcome.NotApplied,
        var other => throw new InvalidOperationException("unexpected failure", other),
    };

    public override async Task<string> LockAsync(string name) => (_held = await Client.LockAsync(name)).Key;

    public override Task<bool> IsHeldAsync() => Task.FromResult(!_held!.Lost.IsCancellationRequested);

    public override void Dispose() => Client.Dispose();

    protected override async Task<string> WatchAsync(string prefix, long from) => (await Assert.ThrowsAsync<KvHistoryLostException>(async () =>
    {
        await foreach (var batch in Client.WatchAsync(prefix, from))
        {
            Seen.Enqueue(Assert.Single(batch.Changes).Key);
        }
    })).Message;
}
