using System.Collections.Concurrent;
using Google.Protobuf;
using Permission = Authpb.Permission;

namespace Kv.Client.Tests.Rules;

/// <summary>One run of a command.</summary>
/// <param name="Before">The keys before the command's first write.</param>
internal sealed record Run(Scene Scene, State Before, Reply Reply, State After);

/// <summary>One member with users, and the clients of all surfaces. Each surface has its own relay, so the
/// surfaces can run at the same time.</summary>
public sealed class RuleCluster : IAsyncLifetime
{
    internal const string Password = "pw";

    /// <summary>A user who may read all keys, and write none.</summary>
    internal const string Reader = "reader";

    /// <summary>A user who may read all keys, but write only the first key of a folder.</summary>
    internal const string Limited = "limited";

    private readonly ConcurrentDictionary<string, WriteRelay> _relays = [];
    private readonly ConcurrentDictionary<string, ScriptHost> _hosts = [];
    private readonly ConcurrentDictionary<(string Surface, string User), KvClient> _clients = [];
    private readonly ConcurrentDictionary<(Row Row, Trial Trial), Task<Run>> _runs = [];
    private TestCluster _cluster = null!;
    private KvValue _taskRecord;
    private int _scenes;

    internal KvClient Admin { get; private set; } = null!;

    internal string Url => _cluster.Endpoints;

    internal string Directory => _cluster.Directory;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1, "--console=write", "--bcrypt-cost=4");
        await KvCtl.RunAsync(
            $"--endpoints={Url}", "task", "run", "model", "--schedule=@daily", "--now", "--",
            Tools.KvCtl, "version");
        await AddUsersAsync();
        Admin = TestClients.Client($"Endpoints={Url};User=root;Password={Password}");
        _taskRecord = (await Admin.GetAsync("kv-tasks/model/record"))!.Value;
    }

    public ValueTask DisposeAsync()
    {
        List<IDisposable?> parts = [.. _hosts.Values, .. _clients.Values, .. _relays.Values, Admin, _cluster];
        parts.ForEach(part => part?.Dispose());
        return ValueTask.CompletedTask;
    }

    internal WriteRelay RelayOf(string surface) => _relays.GetOrAdd(surface, _ => new(Url));

    internal KvClient ClientOf(string surface, string user) => _clients.GetOrAdd(
        (surface, user),
        _ => TestClients.Client($"Endpoints={RelayOf(surface).Url};User={user};Password={Password}"));

    internal ScriptHost HostOf(string surface) => _hosts.GetOrAdd(surface, _ => new(RelayOf(surface).Url));

    /// <summary>Runs a command in a new scene. Rules that examine the same trial share its run.</summary>
    internal Task<Run> RunAsync(Row row, Trial trial) =>
        _runs.GetOrAdd((row, trial), _ => RunOnceAsync(row, trial));

    /// <summary>The limited user has one scene per row, whose permissions exist from the start.</summary>
    private static string LimitedSceneOf(Row row) => $"limited{Array.IndexOf(CommandTable.Rows, row)}";

    private async Task<Run> RunOnceAsync(Row row, Trial trial)
    {
        var id = trial.User == Limited ? LimitedSceneOf(row) : $"scene{Interlocked.Increment(ref _scenes)}";
        var scene = new Scene(Admin, id, trial.IsAmongTasks);
        await scene.FillAsync(_taskRecord);
        var before = trial.BeforeWrite is null ? await scene.ReadAsync() : null;
        var observed = before is null ? trial with { BeforeWrite = ActAsync } : trial;
        var reply = await row.RunAsync(this, scene, observed);
        Assert.True(before is not null, $"The command has sent no write. {reply.Error}");
        return new(scene, before, reply, await scene.ReadAsync());

        async Task ActAsync(Scene same)
        {
            await trial.BeforeWrite!(same);
            before = await same.ReadAsync();
        }
    }

    private async Task AddUsersAsync()
    {
        using var client = new Harness.Client(Url);
        var auth = client.Auth;
        var readsAll = new Permission { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };
        foreach (var name in new[] { "root", Reader, Limited })
        {
            await auth.UserAddAsync(new() { Name = name, Password = Password });
            await auth.RoleAddAsync(new() { Name = name });
            await auth.UserGrantRoleAsync(new() { User = name, Role = name });
            await auth.RoleGrantPermissionAsync(new() { Name = name, Perm = readsAll });
        }

        var scenes = CommandTable.Rows.Where(row => row.Effect.IsForMany)
            .Select(row => new Scene(Admin, LimitedSceneOf(row), isAmongTasks: true));
        var writable = scenes.SelectMany(one => new[] { one.App + "/a", one.Copy + "/a" });
        await Task.WhenAll(writable.Select(AllowAsync));
        await auth.AuthEnableAsync(new());

        async Task AllowAsync(string key) => await auth.RoleGrantPermissionAsync(new()
        {
            Name = Limited,
            Perm = new() { Key = ByteString.CopyFromUtf8(key), PermType = Permission.Types.Type.Readwrite },
        });
    }
}
