using Grpc.Core;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Settings;
using Kv.Client.Core.Text;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests;

/// <summary>The permissions that docs/security.md lists for locks, and the message of a denial.</summary>
[Trait("Tier", "extended")]
public sealed class PermissionTests(PermissionTests.Users users) : IClassFixture<PermissionTests.Users>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Reading_and_writing_the_prefix_suffices_for_locks_and_elections()
    {
        using var log = new TestLog();
        using var kv = log.Connect(TestClients.Settings(users.Of("both")));
        using var reader = TestClients.Client(users.Of("reader"));
        var two = new KvLockOptions { MaxHolders = 2 };
        await kv.LockForOwnerAsync("job", "a", Hour, two);
        await kv.ResumeLockAsync("job", "a", Hour);
        await kv.LockForOwnerAsync("job", "b", Hour, two);
        var waiting = kv.AcquireLockAsync("job", two);
        await Eventually.Holds(async () => (await reader.GetLockAsync("job")).Waiters.Count == 1, "a wait");
        Assert.True(await kv.UnlockAsync("job", "a"));
        await (await waiting).DisposeAsync();
        var campaign = kv.CampaignAsync("job", "me");
        Assert.True(await kv.UnlockAsync(Assert.Single((await kv.GetLockAsync("job")).Holders)));

        var leadership = await campaign;
        Assert.Equal("me", (await reader.GetLeaderAsync("job"))?.Value.ToString());
        await using var leaders = reader.WatchLeaderAsync("job").GetAsyncEnumerator();
        await leaders.MoveNextAsync();
        // The client's own first renewal is minutes away.
        await users.RunAsync("both", "lease", "keep-alive", "--once", $"{leaders.Current!.LeaseId:x}");
        Assert.True((await kv.Transaction().If(leadership.IsHeld).CommitAsync()).Succeeded);
        await leadership.DisposeAsync();
        Assert.True(await leaders.MoveNextAsync() && leaders.Current is null);
        Assert.DoesNotContain("denied", log.Text);
        await users.RunAsync("both", "lock", "job", "--max-holders=2", "--", "dotnet", "--version");
    }

    [Fact]
    public async Task An_import_searches_the_sections_that_its_user_may_read_for_other_spellings()
    {
        using var kv = TestClients.Client(users.Of("both"));
        await kv.PutAsync("job/Db/Host", "1");
        var writer = new ChangeWriter(kv.Connection.Core, maySplit: false);

        await ImportAsync("job/Db/Port");
        var problem = await Assert.ThrowsAsync<KvException>(() => ImportAsync("job/db:host"));

        Assert.Contains("'job/Db/Host' and the new key 'job/db:host'", problem.Message);

        // Without a prefix, the search begins with the whole store, which this user may not read.
        Task ImportAsync(string key)
        {
            var setting = Setting.WholeKey(new() { Key = KvText.Encode(key) });
            var import = new ImportIntent([setting.Row!]) { Files = new(new([setting]), Prefix: "") };
            return writer.WriteAsync(import, CancellationToken.None);
        }
    }

    [Theory]
    [InlineData("reader")]
    [InlineData("writer")]
    [InlineData("name")]
    public async Task Fewer_permissions_take_no_lock(string user)
    {
        using var kv = TestClients.Client(users.Of(user));
        var expected = $@"^etcdserver: permission denied \(user '{user}', key 'job/\w+', prefix 'job/'\)$";
        Assert.Matches(expected, await DeniedAsync(() => kv.LockAsync("job")));
        Assert.Matches(expected, await DeniedAsync(() => kv.CampaignAsync("job", "me")));
        await DeniedAsync(() => kv.LockForOwnerAsync("job", "a", Hour));
        if (user != "reader")
        {
            Assert.EndsWith("prefix 'job/')", await DeniedAsync(() => kv.GetLockAsync("job")));
            Assert.EndsWith("prefix 'job/')", await DeniedAsync(() => kv.GetLeaderAsync("job")));
        }
    }

    [Fact]
    public async Task A_denial_names_the_user_and_the_keys_except_in_a_trace_and_in_kvctl()
    {
        using var trace = new TestTrace();
        using var kv = TestClients.Client(users.Of("reader"));
        Assert.Equal(
            @"etcdserver: permission denied (user 'reader', key 'a\x0ab')",
            await DeniedAsync(() => kv.PutAsync("a\nb", "secret")));
        var traced = Assert.Single(trace.Spans);
        Assert.Equal("PermissionDenied", traced.StatusDescription);
        Assert.EndsWith("(user 'reader', all keys)", await DeniedAsync(() => kv.GetAllAsync("")));
        Assert.EndsWith("(user 'reader', prefix 'a/')", await DeniedAsync(() => kv.DeletePrefixAsync("a/")));
        Assert.EndsWith(
            "(user 'reader', prefix 'a/')",
            await DeniedAsync(async () => await kv.WatchAsync("a/").FirstAsync()));
        var many = kv.Transaction().If(KvCondition.Exists("e"))
            .Put("a", "").Get("b").Else().Delete("c").Get("d");
        Assert.EndsWith("key 'a', key 'b', key 'c' and 2 more)", await DeniedAsync(() => many.CommitAsync()));

        using var certified = TestClients.Client(users.WithCertificate);
        Assert.EndsWith("(user 'name', key 'a')", await DeniedAsync(() => certified.GetAsync("a")));
        Assert.Empty(await certified.GetHistoryAsync("job").ToListAsync());
        var command = await KvCtl.TryAsync([.. users.Flags("reader"), "put", "a", "b"]);
        Assert.Equal("Error: etcdserver: permission denied", command.Error.Trim());
    }

    private static async Task<string> DeniedAsync(Func<Task> call)
    {
        var denial = await Assert.ThrowsAsync<KvException>(call);
        Assert.Equal(StatusCode.PermissionDenied, denial.StatusCode);
        return denial.Message;
    }

    /// <summary>A member whose users each have one permission.</summary>
    public sealed class Users : IAsyncLifetime
    {
        private readonly TestCluster _cluster = TestCluster.PlanSecure(1, "--bcrypt-cost=4");
        private string _authority = "";
        private Issued _identity = null!;

        /// <summary>The connection string of the user "name", who does not log in.</summary>
        public string WithCertificate => $"Endpoints={_cluster.Endpoints};CaFile={_authority};"
            + $"CertFile={_identity.Certificate};KeyFile={_identity.Key}";

        public string Of(string user) => $"{WithCertificate};User={user};Password=pw";

        public string[] Flags(string user) =>
        [
            .. new Access([_cluster.Endpoints], _authority, _identity).Flags.Except(["--user=root:pw"]),
            $"--user={user}:pw",
        ];

        public Task RunAsync(string user, params string[] words) =>
            KvCtl.RunAsync([.. Flags(user), .. words]);

        public async ValueTask InitializeAsync()
        {
            using var authority = new TestCertificates(_cluster.Directory);
            var (certificate, key, _) = authority.IssueNode("node");
            (_authority, _identity) = (authority.AuthorityFile, authority.Issue("user", "name", []));
            var tls = TestCertificates.Flags(certificate, key, _authority);
            await _cluster.Nodes[0].Start(tls).WhenReadyAsync();
            string[] roles =
            [
                "both readwrite job/ --prefix", "reader read job/ --prefix", "writer write job/ --prefix",
                "name readwrite job",
            ];
            await Task.WhenAll(roles.Select(role => role.Split(' ')).Select(async role =>
            {
                await RunAsync("root", "user", "add", $"{role[0]}:pw");
                await RunAsync("root", "role", "add", role[0]);
                await RunAsync("root", ["role", "grant-permission", .. role]);
                await RunAsync("root", "user", "grant-role", role[0], role[0]);
            }));
            await RunAsync("root", "user", "add", "root:pw");
            await RunAsync("root", "auth", "enable");
        }

        public ValueTask DisposeAsync()
        {
            _cluster.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
