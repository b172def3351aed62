using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Xunit;

namespace ServerTests.DotnetPage;

/// <summary>Uses dotnet-etcd on a node with TLS and users, with the connection from docs/dotnet.md.</summary>
[Trait("Wine", "unsupported")]
public sealed class DotnetDocsTests(DotnetDocsTests.SecureNode node) : IClassFixture<DotnetDocsTests.SecureNode>
{
    [Fact]
    public void The_page_has_the_code_that_is_tested() => Assert.All(
        DocsPage.Regions("tests/EndToEnd/Server.Tests/OtherClients/DotnetPage/DotnetDocsTests.cs"), region => DocsPage.HasPart("dotnet.md", region.Name, region.Code));

    [Fact]
    public async Task Keys()
    {
        using var client = node.Connect();
        await client.PutAsync("app/color", "blue");
        var color = await client.GetValAsync("app/color");       // "" if it does not exist
        var settings = await client.GetRangeValAsync("app/");    // all keys with this prefix
        await client.DeleteAsync("app/color");
        Assert.Equal("blue", color);
        Assert.Equal("blue", settings["app/color"]);
        Assert.Equal("", await client.GetValAsync("app/color"));
    }

    [Fact]
    public async Task Transaction()
    {
        using var client = node.Connect();
        await client.PutAsync("task/1", "free");
        var row = (await client.GetAsync("task/1")).Kvs[0];
        var answer = await client.TransactionAsync(new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = row.Key,
                    Target = Compare.Types.CompareTarget.Mod,
                    Result = Compare.Types.CompareResult.Equal,
                    ModRevision = row.ModRevision,
                },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = row.Key, Value = ByteString.CopyFromUtf8("taken") } } },
        });
        // If answer.Succeeded is false, another client has changed the key: read it again.
        Assert.True(answer.Succeeded);
        Assert.Equal("taken", await client.GetValAsync("task/1"));
    }

    [Fact]
    public async Task Watch()
    {
        using var client = node.Connect();
        var seen = new ConcurrentQueue<string>();
        void Show(string text) => seen.Enqueue(text);
        var watch = await client.WatchRangeAsync("job/", (WatchResponse response) =>
        {
            foreach (var change in response.Events)
            {
                Show($"{change.Type} {change.Kv.Key.ToStringUtf8()} {change.Kv.Value.ToStringUtf8()}");
            }
        });
        await client.PutAsync("job/1", "new");
        await client.DeleteAsync("job/1");
        await Eventually.Holds(() => seen.SequenceEqual(["Put job/1 new", "Delete job/1 "]), "both changes are shown");
        client.CancelWatch(watch);
    }

    [Fact]
    public async Task Lease_lock_and_election()
    {
        using var client = node.Connect();
        var lease = await client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 10 });
        using var stop = new CancellationTokenSource();
        var renewing = client.LeaseKeepAlive(lease.ID, stop.Token);    // runs until it is canceled
        await client.PutAsync(new PutRequest
        {
            Key = ByteString.CopyFromUtf8("worker/a"),
            Value = ByteString.CopyFromUtf8("http://10.0.0.7"),
            Lease = lease.ID,
        });
        Assert.Equal("http://10.0.0.7", await client.GetValAsync("worker/a"));
        var deployed = false;
        void Deploy() => deployed = true;
        var held = await client.LockAsync("deploy", lease.ID);    // waits until the lock is free
        try
        {
            Deploy();
        }
        finally
        {
            await client.UnlockAsync(held.Key.ToStringUtf8());
        }
        Assert.True(deployed);
        var won = await client.CampaignAsync("primary", lease.ID, "worker a");    // waits until elected
        var leader = (await client.LeaderAsync("primary")).Kv.Value.ToStringUtf8();
        await client.ResignAsync(won.Leader);
        Assert.Equal("worker a", leader);
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => renewing);
        await client.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
        Assert.Equal("", await client.GetValAsync("worker/a"));
    }

    #region connection
    public static EtcdClient Connect(string endpoints, string authorityFile, string user, string password)
    {
        var client = new EtcdClient(endpoints, configureSslOptions: tls => tls.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authorityFile) },
            RevocationMode = X509RevocationMode.NoCheck,
        });
        client.SetCredentials(user, password);
        return client;
    }
    #endregion

    /// <summary>One node for all tests, with the user root.</summary>
    public sealed class SecureNode : IAsyncLifetime
    {
        private const string Password = "secret";

        private readonly TestCluster _cluster = TestCluster.PlanSecure(1);
        private string _authorityFile = "";

        internal EtcdClient Connect() => DotnetDocsTests.Connect(_cluster.Endpoints, _authorityFile, "root", Password);

        public async ValueTask InitializeAsync()
        {
            using var certificates = new TestCertificates(_cluster.Directory);
            _authorityFile = certificates.AuthorityFile;
            var (certificate, key, _) = certificates.IssueNode("node");
            string[] tls = ["--cert-file", certificate, "--key-file", key, "--peer-cert-file", certificate, "--peer-key-file", key];
            await _cluster.Nodes[0].Start(tls).WhenReadyAsync();
            using var client = Connect();
            client.ClearCredentials();
            await client.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = Password });
            await client.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
            await client.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
            await client.AuthEnableAsync(new AuthEnableRequest());
        }

        public ValueTask DisposeAsync()
        {
            _cluster.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
