using System.Diagnostics;

namespace Kv.Client.Tests.SharedLocks;

/// <summary>One attempt of one client to hold a lock. Disposing it kills the client, which then leaves its
/// key in the queue.</summary>
internal abstract class Contender : IDisposable
{
    /// <summary>Returns the key as soon as the client holds the lock; null if the client has
    /// failed.</summary>
    public abstract Task<string?> Held { get; }

    /// <param name="client">The kind of client.</param>
    /// <param name="endpoints">The members, of which the client uses the first one that responds.</param>
    /// <param name="name">The name of the lock.</param>
    /// <param name="limit">The maximum number of holders.</param>
    /// <param name="seconds">The time to live.</param>
    public static Contender Start(string client, string endpoints, string name, int limit, int seconds)
    {
        var take = $"Use-KvLock {name} -MaxHolders {limit} -TimeToLive {seconds} "
            + "{ [Console]::WriteLine($_.LockKey); $null = [Console]::ReadLine() }";
        return client switch
        {
            "library" => new Library(endpoints, name, limit, seconds),
            "kvctl" => new Program(KvCtl.Begin(
                $"--endpoints={endpoints}", "lock", name, $"--max-holders={limit}", $"--ttl={seconds}",
                "--", "sh", "-c", "echo $ETCD_LOCK_KEY; read line")),
            "module" => Script("Kv", take),
            "module 0.8.0" => Script("previous/0.8.0/Kv", take),
            "candidate" => Script(
                "Kv",
                $"$won = Enter-KvElection {name} -TimeToLive {seconds}; [Console]::WriteLine($won.LeaderKey)"
                + "; $null = [Console]::ReadLine(); Exit-KvElection $won"),
            _ => throw new ArgumentOutOfRangeException(nameof(client)),
        };

        Program Script(string folder, string script)
        {
            var module = Path.Combine(DocsPage.Repository, "artifacts", folder, "Kv.psd1");
            Assert.True(File.Exists(module), $"{module} is missing: run scripts/dev/install.sh previous");
            return new(Command.Begin("dotnet", new Dictionary<string, string>(), [
                "pwsh", "-NoProfile", "-Command", $"""
                    $ErrorActionPreference, $WarningPreference = 'Stop', 'SilentlyContinue'
                    $ProgressPreference = 'SilentlyContinue'
                    {Pwsh.TimeoutScript}
                    Import-Module '{module}'
                    $null = Connect-KvCluster {endpoints}
                    {script}
                    """]));
        }
    }

    public abstract Task ReleaseAsync();

    public abstract void Dispose();

    private sealed class Program(Process process) : Contender
    {
        public override Task<string?> Held { get; } = process.StandardOutput.ReadLineAsync();

        public override async Task ReleaseAsync()
        {
            // A client that has lost its lock may have exited.
            await Record.ExceptionAsync(() => process.StandardInput.WriteLineAsync());
            await process.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);
        }

        public override void Dispose()
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
        }
    }

    /// <summary>A disposed client neither renews nor releases its locks, like a killed process.</summary>
    private sealed class Library : Contender
    {
        private readonly KvClient _client;
        private KvLock? _lock;

        public Library(string endpoints, string name, int limit, int seconds)
        {
            _client = TestClients.Client($"Endpoints={endpoints};FailoverTimeout=2;LockTimeToLive={seconds}");
            Held = AcquireAsync();

            async Task<string?> AcquireAsync() =>
                (_lock = await _client.AcquireLockAsync(name, new() { MaxHolders = limit })).Key;
        }

        public override Task<string?> Held { get; }

        public override async Task ReleaseAsync() => await _lock!.DisposeAsync();

        public override void Dispose() => _client.Dispose();
    }
}
