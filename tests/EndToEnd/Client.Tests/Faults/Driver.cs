using System.Collections.Concurrent;

namespace Kv.Client.Tests.Faults;

/// <summary>What a client reports about a write.</summary>
internal enum Outcome
{
    Applied,
    NotApplied,
    Unknown,
}

/// <summary>Where and how the clients connect.</summary>
/// <param name="Source">The source of an identity token for the user deploy; null for root's password.</param>
internal sealed record Access(string[] Urls, string? Authority = null, Issued? Identity = null, string? Source = null)
{
    /// <summary>The file of a profile, which replaces the URLs.</summary>
    public string? Profile { get; init; }

    public string ConnectionString =>
        (Profile is null ? $"Endpoints={string.Join(',', Urls)};" : $"Profile={Profile};")
        + (Source is null ? "User=root;Password=pw" : $"User=deploy;Identity={Source};Audience={TestIssuer.Audience};CaFile={Authority}")
        + (Identity is null ? "" : $";CaFile={Authority};CertFile={Identity.Certificate};KeyFile={Identity.Key}");

    public string[] Flags =>
    [
        Profile is null ? $"--endpoints={string.Join(',', Urls)}" : $"--profile={Profile}",
        .. Source is null ? (string[])["--user=root:pw"] : ["--user=deploy", $"--identity={Source}", $"--audience={TestIssuer.Audience}", $"--cacert={Authority}"],
        .. Identity is null ? (string[])[] : [$"--cacert={Authority}", $"--cert={Identity.Certificate}", $"--key={Identity.Key}"],
    ];
}

/// <summary>Uses one client as its users do, with at most one lock and one watch.</summary>
internal abstract class Driver(string name) : IDisposable
{
    public const int LockSeconds = 15;

    public string Name => name;

    /// <summary>The keys of the events so far.</summary>
    public ConcurrentQueue<string> Seen { get; } = new();

    /// <summary>Ends with the watch's error message.</summary>
    public Task<string> Watching { get; private set; } = null!;

    public void Watch(string prefix, long from) => Watching = Task.Run(() => WatchAsync(prefix, from));

    public Task WhenSeenAsync(string key) => Eventually.Holds(
        async () => Seen.Contains(key) || (Watching.IsCompleted ? throw new InvalidOperationException($"{name}: {await Watching}") : false),
        $"{name} sees {key}");

    public Task WhenLostAsync() => Eventually.Holds(async () => !await IsHeldAsync(), $"{name} reports the loss");

    public abstract Task<Outcome> PutAsync(string key);

    /// <summary>Acquires the lock, and returns its key.</summary>
    public abstract Task<string> LockAsync(string name);

    /// <summary>Returns whether the holder may still assume that it has the lock.</summary>
    public abstract Task<bool> IsHeldAsync();

    public abstract void Dispose();

    protected abstract Task<string> WatchAsync(string prefix, long from);
}

/// <summary>The clients, which go through each failure together.</summary>
internal sealed class Drivers(IDisposable? balancer) : List<Driver>, IDisposable
{
    public Task EachAsync(Func<Driver, Task> step) => Task.WhenAll(this.Select(driver => Task.Run(() => step(driver))));

    public void Dispose()
    {
        ForEach(driver => driver.Dispose());
        balancer?.Dispose();
    }
}
