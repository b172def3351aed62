extern alias Own;

using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Harness;
using V3Electionpb;
using V3Lockpb;
using Xunit;
using Protos = Own::Kv.Common.Protos;

namespace ServerTests;

/// <summary>Calls every RPC over gRPC and JSON, and every route of Kv's own, as each type of user. The tables
/// list the allowed users; all others must receive only the error. A new RPC or route without a row fails the
/// test.</summary>
public sealed class AuthWalkTests(ITestOutputHelper output)
{
    /// <summary>The users in the table: one with an invalid token, an anonymous one, one without roles, an
    /// auditor, a reader of [k, l), a writer of it, one who can do both, one who can do both except with
    /// secrets, and root.</summary>
    private static readonly string[] Callers = Everybody.Split(' ');

    private const string Everybody = $"garbage anonymous {Users}";
    private const string Users = "none auditor reader writer both plain root";
    private const string Readers = "reader both plain root";
    private const string Writers = "writer both plain root";
    private const string Both = "both plain root";
    private const string SecretReaders = "reader both root";
    private const string SecretWriters = "writer both root";
    private const string Auditors = "auditor root";
    private const string Root = "root";

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    /// <summary>RPC, request, allowed callers.</summary>
    private static readonly (string Rpc, IMessage Request, string Allowed)[] Rows =
    [
        ("KV/Range", new RangeRequest { Key = Key }, Readers),
        ("KV/Range", new RangeRequest { Key = Key, Serializable = true }, Readers),
        ("KV/Range", new RangeRequest { Key = Key, RangeEnd = Zero() }, Root),
        ("KV/Range", new RangeRequest { Key = Key, CountOnly = true }, $"auditor {Readers}"),
        ("KV/Range", new RangeRequest { Key = Key, KeysOnly = true }, Readers),
        ("KV/Range", new RangeRequest { Key = Secret }, Readers),
        ("KV/RangeStream", new RangeRequest { Key = Key }, Readers),
        ("KV/Put", new PutRequest { Key = Key }, Writers),
        ("KV/Put", new PutRequest { Key = Key, PrevKv = true }, Both),
        ("KV/Put", new PutRequest { Key = Key, Lease = 77 }, Root),
        ("KV/DeleteRange", new DeleteRangeRequest { Key = Key }, Writers),
        ("KV/DeleteRange", new DeleteRangeRequest { Key = Key, PrevKv = true }, Both),
        ("KV/DeleteRange", new DeleteRangeRequest { Key = Last, RangeEnd = Zero() }, Root),
        ("KV/Txn", Txn(new RequestOp { RequestRange = new RangeRequest { Key = Key } }), Readers),
        ("KV/Txn", Txn(new RequestOp { RequestPut = new PutRequest { Key = Key } }), Writers),
        ("KV/Txn", Txn(new RequestOp { RequestPut = new PutRequest { Key = Key, PrevKv = true } }), Both),
        ("KV/Txn", Txn(new RequestOp { RequestPut = new PutRequest { Key = Key, Lease = 77 } }), Root),
        ("KV/Txn", Txn(new RequestOp { RequestTxn = Txn(new RequestOp { RequestPut = new PutRequest { Key = Other } }) }), Root),
        ("KV/Txn", Guarded(Key), Both),
        ("KV/Txn", Guarded(Other), Root),
        ("KV/Compact", new CompactionRequest { Revision = 1 }, Root),
        ("Changes/Apply", Change(Txn(Put(Key))), Writers),
        ("Changes/Apply", Change(Txn(Put(Other))), Root),
        ("Changes/Apply", Change(Txn(Put(Key, lease: 77))), Root),
        ("Changes/Apply", Change(Txn(new() { RequestDeleteRange = new() { Key = Last } })), Root),
        ("Changes/Apply", Change(new() { Compare = { new Compare { Key = Key } } }), Readers),
        ("Changes/Apply", Change(new() { Failure = { Get(Key) } }), Readers),
        ("Changes/Apply", Change(Txn(Put(Key)), counted: Key), Both),
        ("Changes/Apply", Change(Txn(Put(Key)), counted: Other), Root),
        ("Changes/Apply", Change(Txn(Put(Key)), checkOnly: true), Writers),
        ("Changes/List", new Protos.Changes.ListRequest { Key = Key }, Readers),
        ("Changes/List", ListAll(revision: 0, isWhole: false), Root),
        // Revision 2 has written a key that only root may read, and revision 3 a key in [k, l).
        ("Changes/List", ListAll(revision: 2, isWhole: false), Root),
        ("Changes/List", ListAll(revision: 2, isWhole: true), Root),
        ("Changes/List", ListAll(revision: 3, isWhole: false), Readers),
        ("Changes/List", ListAll(revision: 3, isWhole: true), Readers),
        ("Secrets/Store", StoreSecrets(Key), SecretWriters),
        ("Secrets/Store", StoreSecrets(Key, Other), Root),
        ("Secrets/Store", StoreSecrets(), Users),
        ("Secrets/Read", new Protos.Secrets.ReadSecretsRequest { Keys = { Key } }, Readers),
        ("Secrets/Read", new Protos.Secrets.ReadSecretsRequest { Keys = { Key, Other } }, Root),
        ("Secrets/Read", new Protos.Secrets.ReadSecretsRequest(), Users),
        ("Secrets/Read", new Protos.Secrets.ReadSecretsRequest { Keys = { Key, Secret } }, SecretReaders),
        ("Secrets/List", new Protos.Secrets.ListSecretsRequest { Key = Secret }, $"auditor {Readers}"),
        ("Secrets/List", new Protos.Secrets.ListSecretsRequest { Key = Key, RangeEnd = Zero() }, Auditors),
        ("Secrets/Clear", new Protos.Secrets.ClearSecretsRequest { Key = Key }, SecretWriters),
        // These rows leave the secret as it is.
        ("KV/Put", new PutRequest { Key = Secret, IgnoreValue = true }, SecretWriters),
        ("KV/Txn", new TxnRequest { Failure = { Delete(Secret) } }, SecretWriters),
        ("KV/Txn", new TxnRequest { Failure = { Delete(Key, end: "l") } }, SecretWriters),
        ("Changes/Apply", Change(Txn(Delete(Secret)), checkOnly: true), SecretWriters),
        ("Secrets/Clear", new Protos.Secrets.ClearSecretsRequest { Key = Key, RangeEnd = Zero() }, Root),
        ("Secrets/ReplaceDataKey", new Protos.Secrets.ReplaceDataKeyRequest(), Root),
        ("Secrets/SaveDataKeys", new Protos.Secrets.SaveDataKeysRequest(), Root),
        ("Security/ListAccess", new Protos.Security.ListAccessRequest { Key = Key }, Auditors),
        ("Security/ListOwnAccess", new Protos.Security.ListOwnAccessRequest(), Users),
        ("Security/SetRole", new Protos.Security.SetRoleRequest { Role = "x" }, Root),
        ("Security/ChangeOwnPassword", new Protos.Security.ChangeOwnPasswordRequest { Name = "reader" },
            "reader"),
        ("Security/SearchAudit", new Protos.Security.SearchAuditRequest(), Auditors),
        ("Security/ListSettings", new Protos.Security.ListSettingsRequest(), Auditors),
        ("Health/Check", new Protos.Health.HealthCheckRequest(), Everybody),
        ("Health/Watch", new Protos.Health.HealthCheckRequest(), Everybody),
        ("Watch/Watch", Watch(new WatchCreateRequest { Key = Key }), Readers),
        ("Watch/Watch", Watch(new WatchCreateRequest { Key = Key, RangeEnd = Zero() }), Root),
        ("Watch/Watch", Watch(new WatchCreateRequest { RangeEnd = Zero() }), Root),
        ("Lease/LeaseGrant", new LeaseGrantRequest { TTL = 100 }, Users),
        ("Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 88 }, Users),
        // Lease 77 has a key that only root may use, lease 78 a key in [k, l), and lease 88 does not exist.
        ("Lease/LeaseKeepAlive", new LeaseKeepAliveRequest { ID = 77 }, Root),
        ("Lease/LeaseKeepAlive", new LeaseKeepAliveRequest { ID = 78 }, Writers),
        ("Lease/LeaseKeepAlive", new LeaseKeepAliveRequest { ID = 88 }, Users),
        ("Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 77 }, Users),
        ("Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 77, Keys = true }, Root),
        ("Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 78, Keys = true }, Readers),
        ("Lease/LeaseLeases", new LeaseLeasesRequest(), Root),
        ("Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 77 }, Root),
        ("Lease/LeaseLeases", new LeaseLeasesRequest(), Readers),
        ("Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 78 }, Writers),
        ("Lease/LeaseLeases", new LeaseLeasesRequest(), Users),
        ("Cluster/MemberList", new MemberListRequest(), Users),
        ("Cluster/MemberAdd", new MemberAddRequest { PeerURLs = { "x" } }, Root),
        ("Cluster/MemberRemove", new MemberRemoveRequest { ID = 1 }, Root),
        ("Cluster/MemberUpdate", new MemberUpdateRequest { ID = 1, PeerURLs = { "http://x:1" } }, Root),
        ("Cluster/MemberPromote", new MemberPromoteRequest { ID = 1 }, Root),
        ("Maintenance/Status", new StatusRequest(), Users),
        ("Maintenance/Alarm", new AlarmRequest(), Users),
        ("Maintenance/Alarm", new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, Alarm = AlarmType.Nospace }, Root),
        ("Maintenance/Defragment", new DefragmentRequest(), Root),
        ("Maintenance/Hash", new HashRequest(), Root),
        ("Maintenance/HashKV", new HashKVRequest(), Root),
        ("Maintenance/Snapshot", new SnapshotRequest(), Root),
        ("Maintenance/Downgrade", new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Cancel }, Root),
        ("Maintenance/MoveLeader", new MoveLeaderRequest { TargetID = 1 }, Root),
        ("Auth/AuthStatus", new AuthStatusRequest(), Everybody),
        ("Auth/Authenticate", new AuthenticateRequest { Name = "root", Password = "p" }, Everybody),
        ("Auth/AuthEnable", new AuthEnableRequest(), Root),
        ("Auth/UserAdd", new AuthUserAddRequest { Name = "reader", Password = "p" }, Root),
        ("Auth/UserGet", new AuthUserGetRequest { Name = "reader" }, $"reader {Auditors}"),
        ("Auth/UserList", new AuthUserListRequest(), Auditors),
        ("Auth/UserDelete", new AuthUserDeleteRequest { Name = "x" }, Root),
        ("Auth/UserChangePassword", new AuthUserChangePasswordRequest { Name = "x", Password = "p" }, Root),
        ("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = "x", Role = "r" }, Root),
        ("Auth/UserRevokeRole", new AuthUserRevokeRoleRequest { Name = "x", Role = "r" }, Root),
        ("Auth/RoleAdd", new AuthRoleAddRequest { Name = "r" }, Root),
        ("Auth/RoleGet", new AuthRoleGetRequest { Role = "r" }, $"reader both {Auditors}"),
        ("Auth/RoleList", new AuthRoleListRequest(), Auditors),
        ("Auth/RoleDelete", new AuthRoleDeleteRequest { Role = "x" }, Root),
        ("Auth/RoleGrantPermission", new AuthRoleGrantPermissionRequest { Name = "x", Perm = new Authpb.Permission { Key = Key } }, Root),
        ("Auth/RoleRevokePermission", new AuthRoleRevokePermissionRequest { Role = "x", Key = Key }, Root),
        ("Lock/Lock", new LockRequest { Name = Key, Lease = 99 }, Both),
        ("Lock/Unlock", new UnlockRequest { Key = Key }, Writers),
        ("Election/Campaign", new CampaignRequest { Name = Key, Lease = 99 }, Both),
        ("Election/Proclaim", new ProclaimRequest { Leader = new LeaderKey { Key = Key, Rev = 1, Lease = 99 } }, Both),
        ("Election/Leader", new LeaderRequest { Name = Led }, Readers),
        ("Election/Observe", new LeaderRequest { Name = Led }, Readers),
        ("Election/Resign", new ResignRequest { Leader = new LeaderKey { Key = Key, Rev = 1 } }, Both),
        ("Auth/AuthDisable", new AuthDisableRequest(), Root),
    ];

    /// <summary>The ranges [k, l) and [y, z) for the console.</summary>
    private const string OwnRange = """{"key":"aw==","rangeEnd":"bA==","from":1,"to":2}""";
    private const string OtherRange = """{"key":"eQ==","rangeEnd":"eg==","from":1,"to":2}""";

    /// <summary>Path, body of a POST or null for a GET, allowed callers.</summary>
    private static readonly (string Path, string? Body, string Allowed)[] Routes =
    [
        ("/kv/revision?at=1", null, Everybody),
        ("/kv/joins", null, Everybody),
        ("/kv/backup", null, Everybody),
        ("/kv/backup?details", null, Root),
        ("/kv/backup/periods", null, Root),
        ("/kv/inventory", null, Root),
        ("/console/api/settings", null, Everybody),
        ("/console/api/times?revisions=2", null, Everybody),
        ("/console/api/cluster", null, Users),
        ("/console/api/yaml", """{"text":"a: 1"}""", Users),
        ("/console/api/leader?member=1", "{}", Root),
        ("/console/api/folder", OwnRange, Readers),
        ("/console/api/folder", OtherRange, Root),
        ("/console/api/search", OwnRange, Readers),
        ("/console/api/search", OtherRange, Root),
        ("/console/api/changes", OwnRange, Readers),
        ("/console/api/changes", OtherRange, Root),
        ("/console/api/history", OwnRange, Readers),
        ("/console/api/history", OtherRange, Root),
        ("/console/api/change", """{"key":"aw==","rangeEnd":"bA==","revision":2}""", Readers),
        ("/console/api/change", """{"key":"eQ==","rangeEnd":"eg==","revision":2}""", Root),
        ("/console/api/keyfile", """{"format":"kv-export","version":1}""" + "\n{\"count\":0}", Users),
        ("/console/api/export", OwnRange, Readers),
        ("/console/api/export", """{"key":"aw==","rangeEnd":"bA==","includesSecrets":true}""", SecretReaders),
        ("/console/api/export", OtherRange, Root),
        ("/console/api/tasks", OwnRange, Readers),
        ("/console/api/tasks", OtherRange, Root),
        // These two leave out the keys that the user may not read. The refusal of an anonymous caller must
        // not depend on whether the range has a leased key.
        ("/console/api/queues", OwnRange, Users),
        ("/console/api/queues", OtherRange, Users),
        ("/console/api/leases", OwnRange, Users),
        ("/console/api/leases", OtherRange, Users),
        ("/console/api/preview", ConsoleWrite("kc"), Both),
        ("/console/api/preview", ConsoleWrite("yc"), Root),
        ("/console/api/apply", ConsoleWrite("kc"), Both),
        ("/console/api/apply", ConsoleWrite("yc"), Root),
        // This row ends the tokens, so it is the last one.
        ("/console/api/signout", "{}", $"anonymous {Users}"),
    ];

    private static readonly JsonFormatter Json = new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    private static ByteString Other => ByteString.CopyFromUtf8("y");

    private static ByteString Last => ByteString.CopyFromUtf8("zz");

    private static ByteString Secret => ByteString.CopyFromUtf8("ks");

    private static ByteString Led => ByteString.CopyFromUtf8("ke");

    [Fact]
    public void Every_rpc_is_walked() => Assert.Equal(
        ServerCatalog.Rpcs.Keys.Order(StringComparer.Ordinal),
        Rows.Select(row => row.Rpc).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void Every_route_is_walked()
    {
        var served = ServerCatalog.ReadRoutes().ToList();
        Assert.Contains("/console/api/export", served);
        Assert.Empty(served.Except(Routes.Select(route => route.Path.Split('?')[0])));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Every_caller_gets_what_the_table_says_and_no_more()
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        var url = cluster.Nodes[0].ClientUrl;
        await SeedUsersAsync(url);
        await SeedDataAsync(url);
        var overGrpc = await WalkAsync(url, GrpcAsync);
        await SeedDataAsync(url);
        var asJson = await WalkAsync(url, JsonAsync);
        await SeedDataAsync(url);
        await AssertPeerPortServesNoneAsync(cluster.Nodes[0]);
        output.WriteLine($"{Rows.Length} requests of {Rows.Select(row => row.Rpc).Distinct().Count()} RPCs as {Callers.Length} callers: "
            + $"{overGrpc} calls over gRPC, {asJson} as JSON, all as the table says");
    }

    [Fact]
    public async Task Every_route_serves_only_the_callers_in_the_table()
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4", "--console=write");
        var backup = Path.Combine(cluster.Directory, "backup");
        await cluster.Nodes[0].Start("--backup-to", backup).WhenReadyAsync();
        var url = cluster.Nodes[0].ClientUrl;
        await SeedUsersAsync(url);
        await SeedDataAsync(url);
        var tokens = await LogInAsync(url);
        List<string> wrong = [];
        foreach (var (path, body, allowed) in Routes)
        {
            foreach (var caller in Callers)
            {
                var text = await HttpAsync(url, path, body, tokens[caller]);
                if (!IsAsAllowed(text, caller, allowed))
                {
                    wrong.Add($"{path} {body} as {caller}: {text}");
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Theory]
    [InlineData("simple")]
    [InlineData("jwt")]
    [Trait("Tier", "faults")]
    public async Task No_call_accepts_an_outdated_token(string kind)
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        var (node, keyFile) = (cluster.Nodes[0], Path.Combine(cluster.Directory, "jwt.key"));
        var key = new string('k', 64);
        await File.WriteAllTextAsync(keyFile, key);
        var tokens = kind == "jwt" ? $"jwt,sign-method=HS256,priv-key={keyFile},ttl=1h" : kind;
        await node.Start($"--auth-token={tokens}").WhenReadyAsync();
        using var json = new JsonClient(node.ClientUrl);
        await AddRootAsync("root");
        await ChangeAsync("enable", "{}");
        await AddRootAsync("admin");

        await AssertEndsAsync(
            "root", () => ChangeAsync("user/changepw", """{"name":"root","password":"p"}"""));
        await AssertEndsAsync("admin", async () =>
        {
            await ChangeAsync("user/delete", """{"name":"admin"}""");
            await AddRootAsync("admin");
        });
        await AssertEndsAsync("root", async () =>
        {
            await ChangeAsync("disable", "{}");
            await ChangeAsync("enable", "{}");
        });
        await AssertEndsAsync("admin", () => ChangeAsync("user/delete", """{"name":"admin"}"""));
        if (kind == "jwt")
        {
            var status = await json.PostAsync("/v3/auth/status", "{}");
            var revision = long.Parse((string)status.Body["authRevision"]!);
            json.UseToken(Sign(revision, hours: 1));
            Assert.Equal(HttpStatusCode.OK, (await json.PostAsync("/v3/auth/user/list", "{}")).Status);
            await AssertRefusedAsync(Sign(revision, hours: -1));
            // A restore sets the revision of the users back.
            await AssertRefusedAsync(Sign(revision + 5, hours: 1));
        }

        async Task ChangeAsync(string path, string body)
        {
            json.UseToken(await TokenAsync(json, "root"));
            Assert.Equal(HttpStatusCode.OK, (await json.PostAsync($"/v3/auth/{path}", body)).Status);
        }

        async Task AddRootAsync(string name)
        {
            await ChangeAsync("user/add", $$"""{"name":"{{name}}","password":"p"}""");
            await ChangeAsync("user/grant", $$"""{"user":"{{name}}","role":"root"}""");
        }

        async Task AssertEndsAsync(string user, Func<Task> change)
        {
            var token = await TokenAsync(json, user);
            await change();
            await AssertRefusedAsync(token);
        }

        async Task AssertRefusedAsync(string token)
        {
            const string Refusal = "invalid auth token|revision of auth store is old";
            foreach (var (rpc, request, _) in Rows.Where(row => row.Allowed != Everybody))
            {
                Assert.Matches(Refusal, $"{rpc}: {await GrpcAsync(node.ClientUrl, rpc, request, token)}");
                if (await JsonAsync(node.ClientUrl, rpc, request, token) is { } text)
                {
                    Assert.Matches(Refusal, $"{rpc}: {text}");
                }
            }
        }

        string Sign(long revision, int hours)
        {
            var expiry = DateTimeOffset.UtcNow.AddHours(hours).ToUnixTimeSeconds();
            string[] parts =
                ["""{"alg":"HS256"}""", $$"""{"username":"root","revision":{{revision}},"exp":{{expiry}}}"""];
            var text = string.Join(
                '.', parts.Select(part => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part))));
            var signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(text));
            return $"{text}.{Base64Url.EncodeToString(signature)}";
        }
    }

    /// <summary>The peer port does not support client calls or tokens, and its own calls are only for members.</summary>
    private static async Task AssertPeerPortServesNoneAsync(Node node)
    {
        using var json = new JsonClient(node.ClientUrl);
        using var http = new HttpClient { BaseAddress = new Uri(node.PeerUrl) };
        http.DefaultRequestHeaders.TryAddWithoutValidation("token", await TokenAsync(json, "root"));
        foreach (var rpc in ServerCatalog.Rpcs.Values)
        {
            foreach (var path in rpc.JsonPaths.Append($"/{rpc.Service}/{rpc.Method}"))
            {
                Assert.Equal((path, 404), (path, await PostAsync(path)));
            }
        }

        foreach (var path in new[] { "/raft/stream", "/raft/snapshot", "/leases", "/leases/internal", "/members/change" })
        {
            Assert.Equal((path, 400), (path, await PostAsync(path)));
        }

        async Task<int> PostAsync(string path)
        {
            using var content = new StringContent("{}");
            using var response = await http.PostAsync(new Uri(path, UriKind.Relative), content);
            return (int)response.StatusCode;
        }
    }

    private static Protos.Secrets.StoreSecretsRequest StoreSecrets(params ByteString[] keys) =>
        new() { Secrets = { keys.Select(key => new Protos.Secrets.NewSecret { Key = key }) } };

    private static async Task SeedUsersAsync(string url)
    {
        using var json = new JsonClient(url);
        foreach (var name in Users.Split(' '))
        {
            await ChangeAsync("user/add", $$"""{"name":"{{name}}","password":"p"}""");
        }

        foreach (var (role, kind) in new[] { ("r", "READ"), ("w", "WRITE"), ("p", "READWRITE") })
        {
            var permission = $$"""{"permType":"{{kind}}","key":"aw==","range_end":"bA=="}""";
            await ChangeAsync("role/add", $$"""{"name":"{{role}}"}""");
            await ChangeAsync("role/grant", $$"""{"name":"{{role}}","perm":{{permission}}}""");
        }

        await json.PostAsync("/v3/security/role", """{"role":"p","enable":["exclude-secrets"]}""");
        await json.PostAsync("/v3/security/role", """{"role":"a","is_new":true,"enable":["audit"]}""");
        (string, string)[] grants =
        [
            ("root", "root"), ("reader", "r"), ("writer", "w"), ("both", "r"), ("both", "w"), ("plain", "p"),
            ("auditor", "a"),
        ];
        foreach (var (user, role) in grants)
        {
            await ChangeAsync("user/grant", $$"""{"user":"{{user}}","role":"{{role}}"}""");
        }

        async Task ChangeAsync(string path, string body) =>
            Assert.Equal(HttpStatusCode.OK, (await json.PostAsync($"/v3/auth/{path}", body)).Status);
    }

    /// <summary>Enables authentication, and creates two leases with a key each, an election with a
    /// leader, and a secret.</summary>
    private static async Task SeedDataAsync(string url)
    {
        using var json = new JsonClient(url);
        Assert.Equal(HttpStatusCode.OK, (await json.PostAsync("/v3/auth/enable", "{}")).Status);
        json.UseToken(await TokenAsync(json, "root"));
        await json.PostAsync("/v3/lease/grant", """{"ID":77,"TTL":6000}""");
        await json.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64("z")}}","lease":77}""");
        await json.PostAsync("/v3/lease/grant", """{"ID":78,"TTL":6000}""");
        await json.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64("kl")}}","lease":78}""");
        await json.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64("ke/1")}}"}""");
        await Recovery.SecretAccess.PutAsync(json, Secret.ToStringUtf8(), "text");
    }

    private static async Task<string> TokenAsync(JsonClient json, string name) =>
        (string)(await json.PostAsync("/v3/auth/authenticate", $$"""{"name":"{{name}}","password":"p"}""")).Body["token"]!;

    private static async Task<Dictionary<string, string?>> LogInAsync(string url)
    {
        var tokens = new Dictionary<string, string?> { ["garbage"] = "garbage", ["anonymous"] = null };
        using var json = new JsonClient(url);
        foreach (var name in Users.Split(' '))
        {
            tokens[name] = await TokenAsync(json, name);
        }

        return tokens;
    }

    /// <summary>True if the response is the caller's refusal exactly when the caller is not
    /// allowed.</summary>
    private static bool IsAsAllowed(string response, string caller, string allowed)
    {
        var refusal = caller switch
        {
            "garbage" => "etcdserver: invalid auth token",
            "anonymous" => "etcdserver: user name is empty",
            _ => "etcdserver: permission denied",
        };
        return response.Contains(refusal, StringComparison.Ordinal) != allowed.Split(' ').Contains(caller);
    }

    private static async Task<int> WalkAsync(string url, Func<string, string, IMessage, string?, Task<string?>> call)
    {
        var tokens = await LogInAsync(url);
        var wrong = new List<string>();
        var calls = 0;
        foreach (var (rpc, request, allowed) in Rows)
        {
            foreach (var caller in Callers)
            {
                var text = await call(url, rpc, request, tokens[caller]);
                if (text is null)
                {
                    continue;
                }

                calls++;
                if (!IsAsAllowed(text, caller, allowed))
                {
                    wrong.Add($"{rpc} {request} as {caller}: {text}");
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        return calls;
    }

    /// <summary>Makes a call of any kind, and returns the first response or the error as text.</summary>
    private static async Task<string?> GrpcAsync(string url, string rpc, IMessage request, string? token)
    {
        using var channel = GrpcChannel.ForAddress(url);
        var (service, name, _) = ServerCatalog.Rpcs[rpc];
        var bytes = Marshallers.Create(static (byte[] one) => one, static one => one);
        var method = new Method<byte[], byte[]>(MethodType.DuplexStreaming, service, name, bytes, bytes);
        var metadata = new Metadata();
        if (token is not null)
        {
            metadata.Add("token", token);
        }

        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            method, null, new CallOptions(metadata, DateTime.UtcNow + Eventually.TimeLimit));
        try
        {
            await call.RequestStream.WriteAsync(request.ToByteArray());
            await call.RequestStream.CompleteAsync();
            var isAnswered = await call.ResponseStream.MoveNext();
            return !isAnswered ? "nothing"
                : rpc == "Watch/Watch" ? WatchResponse.Parser.ParseFrom(call.ResponseStream.Current).CancelReason
                : "an answer";
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    /// <summary>Makes the call over HTTP; returns null if the gateway does not support the RPC.</summary>
    private static async Task<string?> JsonAsync(string url, string rpc, IMessage request, string? token)
    {
        if (ServerCatalog.Rpcs[rpc].JsonPaths is not [var path, ..])
        {
            return null;
        }

        return await HttpAsync(url, path, Json.Format(request), token);
    }

    /// <summary>Sends a POST, or a GET if there is no body. Returns the first line of the response.</summary>
    private static async Task<string> HttpAsync(string url, string path, string? body, string? token)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        using var message = new HttpRequestMessage(HttpMethod.Get, path);
        if (body is not null)
        {
            message.Method = HttpMethod.Post;
            message.Content = new StringContent(body, Encoding.UTF8, "application/json");
        }

        if (token is not null)
        {
            message.Headers.TryAddWithoutValidation("Authorization", token);
        }

        using var response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        var line = await lines.ReadLineAsync(limit.Token) ?? "";
        Assert.DoesNotContain("Not Found", line, StringComparison.Ordinal);
        return line;
    }

    private static string ConsoleWrite(string key) =>
        $$"""
        {"action":"Write","key":"{{JsonClient.Base64(key)}}","value":"dg==",
         "approval":{"id":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key.PadRight(16)))}}",
         "revision":4,"count":1} }
        """;

    private static RequestOp Get(ByteString key) => new() { RequestRange = new() { Key = key } };

    private static RequestOp Delete(ByteString key, string end = "") =>
        new() { RequestDeleteRange = new() { Key = key, RangeEnd = ByteString.CopyFromUtf8(end) } };

    private static RequestOp Put(ByteString key, long lease = 0) =>
        new() { RequestPut = new() { Key = key, Lease = lease } };

    private static Protos.Changes.ApplyRequest Change(
        TxnRequest txn, ByteString? counted = null, bool checkOnly = false)
    {
        var change = new Protos.Changes.ApplyRequest
        {
            Txn = Protos.TxnRequest.Parser.ParseFrom(txn.ToByteString()),
            CheckOnly = checkOnly,
        };
        if (counted is not null)
        {
            change.Counts.Add(new Protos.Changes.KeyCount { Key = counted });
        }

        return change;
    }

    private static Protos.Changes.ListRequest ListAll(long revision, bool isWhole) => new()
    {
        Key = Zero(),
        RangeEnd = Zero(),
        MinRevision = revision,
        MaxRevision = revision,
        WholeChange = isWhole,
    };

    private static ByteString Zero() => ByteString.CopyFrom(0);

    private static TxnRequest Txn(RequestOp operation) => new() { Success = { operation } };

    private static TxnRequest Guarded(ByteString key) => new()
    {
        Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Version } },
        Failure = { new RequestOp { RequestPut = new PutRequest { Key = Key } } },
    };

    private static WatchRequest Watch(WatchCreateRequest create) => new() { CreateRequest = create };
}
