using System.Collections.Concurrent;
using System.Management.Automation;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Kv.Client.Tests.Faults;

/// <summary>Running clients notice a restore. Those that began with a read load the restored keys, and the
/// others end with one error.</summary>
[Trait("Needs", "linux")]
[Trait("Tier", "faults")]
public sealed class RestoreTests : IAsyncLifetime
{
    private const string Saved = "back=1 changed=1 kept=1";
    private const string Undone = "added=2 changed=2 kept=1";

    private readonly TestCluster _cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
    private readonly Stack<IDisposable> _owned = [];
    private readonly ConcurrentDictionary<string, string> _shellKeys = [];
    private readonly List<string> _replaced = [];
    private TestLog _log = null!;
    private FaultyRelay _relay = null!;
    private KvView _view = null!;
    private IConfigurationRoot _settings = null!;
    private PowerShell _shell = null!;
    private Task _following = null!;

    private Server Member => _cluster.Nodes[0];

    private string SnapshotFile => Path.Combine(_cluster.Directory, "snapshot.db");

    public async ValueTask InitializeAsync()
    {
        Own(_cluster);
        _log = Own(new TestLog());
        _relay = Own(FaultyRelay.To(Member.ClientUrl));
        await Member.Start().WhenReadyAsync();
        await KvCtl.RunAsync($"--endpoints={Member.ClientUrl}", "user", "add", "root:pw");
        await KvCtl.RunAsync($"--endpoints={Member.ClientUrl}", "auth", "enable");
        await PutAsync(Member, "app/back=1", "app/changed=1", "app/kept=1");
        await RunAsync(Member, "snapshot", "save", SnapshotFile);
    }

    public ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out var owned))
        {
            owned.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    [Fact]
    [Trait("Tier", "ci")]
    public Task Clients_follow_the_usual_restore() =>
        Clients_follow_two_restores(hasProfile: true, hasNewId: true, bump: 1_000_000_000, laterWrites: 0);

    [Theory]
    [InlineData(true, true, 0, 30)]
    [InlineData(false, true, 1_000_000_000, 0)]
    [InlineData(false, true, 0, 0)]
    [InlineData(false, false, 1_000_000_000, 0)]
    [InlineData(false, false, 0, 0)]
    [InlineData(false, false, 0, 30)]
    public async Task Clients_follow_two_restores(bool hasProfile, bool hasNewId, long bump, int laterWrites)
    {
        var profile = Path.Combine(_cluster.Directory, "app.kvprofile");
        File.WriteAllLines(profile, [$"endpoints: {_relay.Url}", $"cluster-id: {await ClusterIdAsync()}"]);
        var access = new Access([_relay.Url]) { Profile = hasProfile ? profile : null };
        await FollowAsync(access);
        var watchers = Own(new Drivers(null)
        {
            new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access),
        });
        watchers.ForEach(watcher => watcher.Watch("app/", 1));
        await ChangeAsync();
        await watchers.EachAsync(watcher => watcher.WhenSeenAsync("app/added"));

        await RestoreAsync(hasNewId, bump, laterWrites);
        await WhenAllHaveAsync(Saved);
        await watchers.EachAsync(async watcher => Assert.Matches(
            "(?i)the cluster was restored or replaced, .* read the keys again, and start a new watch",
            await watcher.Watching.WaitAsync(Eventually.TimeLimit)));
        Assert.Contains(_shell.Streams.Warning, warning => warning.Message.Contains("restored or replaced"));
        await _log.WhenLoggedAsync("was restored or replaced");

        await ChangeAsync();
        await RestoreAsync(hasNewId, bump * 2, laterWrites);
        await WhenAllHaveAsync(Saved);
        await PutAsync(Member, "app/kept=3");
        await WhenAllHaveAsync("back=1 changed=1 kept=3");
    }

    [Fact]
    public async Task A_restart_is_not_taken_for_a_restore()
    {
        var access = new Access([_relay.Url]);
        await FollowAsync(access);
        await ChangeAsync();
        await RunAsync(Member, "del", "app/added");
        await WhenAllHaveAsync("changed=2 kept=1");
        Member.Kill();
        await Member.Start().WhenReadyAsync();
        await PutAsync(Member, "app/kept=3");
        await WhenAllHaveAsync("changed=2 kept=3");
        Assert.DoesNotContain("restored", _log.Text + string.Concat(_shell.Streams.Warning));
    }

    [Fact]
    public async Task Without_a_profile_a_view_does_not_return_to_a_revived_cluster()
    {
        var successor = Own(TestCluster.Plan(1, "--bcrypt-cost=4")).Nodes[0];
        // The module would drop the old member's own URL from its endpoints.
        await FollowAsync(new Access([_relay.Url, Own(FaultyRelay.To(successor.ClientUrl)).Url]));
        await ChangeAsync();
        var replaces = $"--replaces-clusters={await ClusterIdAsync()}";
        Member.Kill();
        await RestoreDirectoryAsync(successor, "successor", 0);
        await successor.Start(replaces).WhenReadyAsync();
        await WhenAllHaveAsync(Saved);
        await PutAsync(successor, "app/kept=3");
        await WhenAllHaveAsync("back=1 changed=1 kept=3");

        successor.Kill();
        await Member.Start().WhenReadyAsync();
        await _log.WhenLoggedAsync("old or foreign");
        await Eventually.Holds(
            () => _shell.Streams.Warning.ReadAll().Any(warning => warning.Message.Contains("old or foreign")),
            "the module refuses the old cluster");
        Assert.All(States(), state => Assert.Equal("back=1 changed=1 kept=3", state));

        await successor.Start(replaces).WhenReadyAsync();
        await PutAsync(successor, "app/kept=4");
        await WhenAllHaveAsync("back=1 changed=1 kept=4");
    }

    [Fact]
    public async Task Waiters_join_the_restored_queue_and_observers_see_its_holder()
    {
        // The first holder is in the snapshot, and returns with the restore. The waiters' keys are lost.
        var lease = (await RunAsync(Member, "lease", "grant", "3600")).Split(' ')[1];
        await RunAsync(Member, "put", $"job/{lease}", "first", $"--lease={lease}");
        await PutAsync(Member, "ready=yes");
        await RunAsync(Member, "snapshot", "save", SnapshotFile);
        await PutAsync(Member, "ready=no");
        await RunAsync(Member, "put", $"job/{lease}", "renamed", $"--lease={lease}");

        var access = new Access([_relay.Url]);
        var client = Own(TestClients.Client($"{access.ConnectionString};FailoverTimeout=5"));
        ConcurrentQueue<string> leaders = [];
        _ = Task.Run(async () =>
        {
            await foreach (var leader in client.WatchLeaderAsync("job"))
            {
                leaders.Enqueue($"library {leader?.Value}");
            }
        });
        var observer = Own(ModuleDriver.Connect(access));
        observer.Runspace.SessionStateProxy.SetVariable("seen", leaders);
        var observing = ModuleDriver.RunAsync(
            observer, "Watch-KvElection job -First 2 | % { $seen.Enqueue(\"module $($_.Value)\") }; 'done'");
        var reader = Own(ModuleDriver.Connect(access));
        reader.Runspace.SessionStateProxy.SetVariable("seen", leaders);
        var ready = ModuleDriver.RunAsync(
            reader, "(Wait-KvKey ready -Condition { $seen.Enqueue('checked'); $_.Value -eq 'yes' }).Value");
        var library = client.LockAsync("job");
        var module = ModuleDriver.RunAsync(
            Own(ModuleDriver.Connect(access)), "Lock-KvResource job | Unlock-KvResource; 'held'");
        var kvctl = KvCtl.TryAsync([.. access.Flags, "lock", "job", "--ttl=600", "--", "echo", "held"]);
        await WhenQueuedAsync(4);
        await Eventually.Holds(() => leaders.Count == 3, "the observers have read the keys");

        await RestoreAsync(hasNewId: true, 1_000_000_000, 0);
        Assert.Equal("yes", await ready.WaitAsync(Eventually.TimeLimit));
        await observing.WaitAsync(Eventually.TimeLimit);
        await Eventually.Holds(() => leaders.Contains("library first"), "the library sees the holder");
        Assert.Contains("module first", leaders);
        var ended = await kvctl.WaitAsync(Eventually.TimeLimit);
        Assert.Equal((1, ""), (ended.ExitCode, ended.Output));
        Assert.Contains("session expired", ended.Error);
        await WhenQueuedAsync(3);
        Assert.False(library.IsCompleted || module.IsCompleted);

        await RunAsync(Member, "lease", "revoke", lease);
        await (await library.WaitAsync(Eventually.TimeLimit)).DisposeAsync();
        Assert.Equal("held", await module.WaitAsync(Eventually.TimeLimit));

        Task WhenQueuedAsync(int count) => Eventually.Holds(
            async () => (await RunAsync(Member, "get", "job/", "--prefix", "--keys-only"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries).Length == count,
            $"the queue has {count} keys");
    }

    private static Task<string> RunAsync(Server member, params string[] arguments) =>
        KvCtl.RunAsync([.. new Access([member.ClientUrl]).Flags, .. arguments]);

    private static async Task PutAsync(Server member, params string[] pairs)
    {
        using var client = TestClients.Client(new Access([member.ClientUrl]).ConnectionString);
        foreach (var pair in pairs.Select(pair => pair.Split('=')))
        {
            await client.PutAsync(pair[0], pair[1]);
        }
    }

    private static string Show(IEnumerable<(string Key, string? Value)> keys) =>
        string.Join(' ', keys.Select(one => $"{one.Key.Replace("app/", "")}={one.Value}").Order());

    private T Own<T>(T item)
        where T : IDisposable
    {
        _owned.Push(item);
        return item;
    }

    /// <summary>Starts the three readers that keep a copy of the keys.</summary>
    private async Task FollowAsync(Access access)
    {
        var connectionString = $"{access.ConnectionString};Timeout=20";
        _settings = Own((ConfigurationRoot)new ConfigurationBuilder()
            .AddKv(connectionString, "app/", startupTimeout: Eventually.TimeLimit).Build());
        _view = await Own(_log.Connect(connectionString)).OpenViewAsync("app/");
        _shell = Own(ModuleDriver.Connect(access, waits: false));
        _shell.Runspace.SessionStateProxy.SetVariable("keys", _shellKeys);
        _following = ModuleDriver.RunAsync(_shell, """
            Watch-KvKey app/ -Prefix -IncludeSnapshot | ForEach-Object {
                if ($_.Type -eq 'Delete') { ([Collections.IDictionary]$keys).Remove($_.Key) }
                else { $keys[$_.Key] = $_.Value }
            }
            """);
        await WhenAllHaveAsync(Saved);
    }

    private string[] States() =>
    [
        Show(_view.Current.Entries.Select(one => (one.Key, (string?)one.Value.Value.ToString()))),
        Show(_settings.AsEnumerable().Select(one => (one.Key, one.Value))),
        Show(_shellKeys.ToArray().Select(one => (one.Key, (string?)one.Value))),
    ];

    private async Task WhenAllHaveAsync(string keys)
    {
        await Record.ExceptionAsync(() => Eventually.Holds(
            () => _following.IsCompleted || States().All(state => state == keys), "all have the keys"));
        Assert.False(_following.IsCompleted, $"the module's watch has ended: {_following.Exception}");
        Assert.Equal([keys, keys, keys], States());
    }

    /// <summary>Makes one change of each kind that a restore undoes.</summary>
    private async Task ChangeAsync()
    {
        await RunAsync(Member, "del", "app/back");
        await PutAsync(Member, "app/changed=2", "app/added=2");
        await WhenAllHaveAsync(Undone);
    }

    private async Task<string> ClusterIdAsync()
    {
        using var response = JsonDocument.Parse(await RunAsync(Member, "get", "none", "--write-out=json"));
        return $"{response.RootElement.GetProperty("header").GetProperty("cluster_id").GetUInt64():x}";
    }

    /// <summary>Restores the member at its address. Clients reach it only after the later writes.</summary>
    private async Task RestoreAsync(bool hasNewId, long bump, int laterWrites)
    {
        var before = await ClusterIdAsync();
        _relay.IsCut = true;
        Member.Kill();
        Member.Wipe();
        _replaced.AddRange(hasNewId ? [before] : []);
        await RestoreDirectoryAsync(Member, hasNewId ? $"after-{before}" : null, bump);
        await Member.Start($"--replaces-clusters={string.Join(',', _replaced)}").WhenReadyAsync();
        Assert.Equal(hasNewId, before != await ClusterIdAsync());
        await PutAsync(Member, [.. Enumerable.Repeat("other=x", laterWrites)]);
        _relay.Reset();
        _relay.IsCut = false;
    }

    private Task<string> RestoreDirectoryAsync(Server member, string? token, long bump) => Command.RunAsync(
        Tools.KvNode,
        [
            "snapshot", "restore", SnapshotFile, "--data-dir", member.DataDirectory, "--name", member.Name,
            "--initial-advertise-peer-urls", member.PeerUrl,
            "--initial-cluster", $"{member.Name}={member.PeerUrl}",
            .. token is null ? (string[])[] : ["--initial-cluster-token", token],
            $"--bump-revision={bump}",
        ]);
}
