using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Sends more uploads to a member than its heap of 512 MiB could hold.</summary>
[Trait("Needs", "linux")]
public sealed class UploadMemoryTests(ITestOutputHelper output)
{
    public static TheoryData<UploadProtocol> Protocols => [.. Enum.GetValues<UploadProtocol>()];

    [Theory]
    [Trait("Tier", "faults")]
    [Trait("Tier", "ci")]
    [MemberData(nameof(Protocols))]
    public Task Stalled_uploads_and_a_burst_neither_end_a_member_nor_block_small_calls(
        UploadProtocol protocol) => RunAsync(protocol, members: 1, stalled: 600, burst: 60);

    [Theory]
    [Trait("Tier", "long")]
    [MemberData(nameof(Protocols))]
    public Task Two_thousand_uploads_end_no_member_of_a_cluster(UploadProtocol protocol) =>
        RunAsync(protocol, members: 3, stalled: 2_000, burst: 2_000);

    private static async Task<string> EnableAuthenticationAsync(Client client)
    {
        await client.Auth.UserAddAsync(new() { Name = "root", Password = Uploader.Password });
        await client.Auth.UserGrantRoleAsync(new() { User = "root", Role = "root" });
        await client.Auth.AuthEnableAsync(new());
        await client.LogInAsync("root", Uploader.Password);
        var login = await client.Auth.AuthenticateAsync(
            new() { Name = "root", Password = Uploader.Password });
        return login.Token;
    }

    /// <summary>Logs in, puts a small value and renews a lease.</summary>
    private static async Task UseAsync(Client client, long lease)
    {
        var deadline = DateTime.UtcNow + Eventually.TimeLimit;
        await client.Auth.AuthenticateAsync(
            new() { Name = "root", Password = Uploader.Password }, deadline: deadline);
        await client.Kv.PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8("small") }, deadline: deadline);
        using var renewals = client.Lease.LeaseKeepAlive(deadline: deadline);
        await renewals.RequestStream.WriteAsync(new() { ID = lease });
        Assert.True(await renewals.ResponseStream.MoveNext(default));
        Assert.True(renewals.ResponseStream.Current.TTL > 0);
    }

    /// <summary>Repeats a put after the only error that an overloaded member may return.</summary>
    /// <returns>The number of repetitions.</returns>
    private static async Task<int> PutAsync(Uploader uploader, CancellationToken stop)
    {
        var repetitions = 0;
        while (await uploader.PutAsync(stop) is { } refusal)
        {
            Assert.Contains("too many requests", refusal, StringComparison.Ordinal);
            repetitions++;
        }

        return repetitions;
    }

    private async Task RunAsync(UploadProtocol protocol, int members, int stalled, int burst)
    {
        using var cluster = TestCluster.Plan(
            members, "--bcrypt-cost=4", "--enable-v2", "--quota-backend-bytes=8000000000");
        Array.ForEach(cluster.Nodes, one => one.Environment["DOTNET_GCHeapHardLimit"] = "20000000");
        await cluster.StartAllAsync();
        var url = cluster.Nodes[0].ClientUrl;
        using var client = new Client(url);
        var token = await EnableAuthenticationAsync(client);
        var lease = (await client.Lease.LeaseGrantAsync(new() { TTL = 600 })).ID;
        using var user = new Uploader(protocol, url, token);
        using var guest = new Uploader(protocol, url, token: null);

        // The console refuses a guest before it reads the body.
        if (protocol != UploadProtocol.Console)
        {
            await WhileStalledAsync(guest, waiting: 140, async () =>
            {
                await UseAsync(client, lease);
                using var limit = new CancellationTokenSource(Eventually.TimeLimit);
                Assert.Null(await user.PutAsync(limit.Token));
            });
        }

        await WhileStalledAsync(user, waiting: stalled * 0.9, () => UseAsync(client, lease));

        using var end = new CancellationTokenSource(10 * Eventually.TimeLimit);
        var puts = Task.WhenAll(Enumerable.Range(0, burst).Select(_ => PutAsync(user, end.Token)));
        var rounds = 0;
        for (; !puts.IsCompleted; rounds++)
        {
            await UseAsync(client, lease);
        }

        var peaks = string.Join(", ", cluster.Nodes.Select(one => one.Process!.PeakBytes >> 20));
        output.WriteLine(
            $"{(await puts).Sum()} repeated puts; {rounds} rounds of small calls; peaks of {peaks} MiB");
        Assert.All(cluster.Nodes, one => Assert.DoesNotContain("OutOfMemory", one.Process!.Log));
        Assert.All(cluster.Nodes, one => Assert.False(one.Process!.HasExited));
        await Eventually.Holds(
            async () => await MetricAsync("kv_request_memory_bytes") == 0, "all memory is back");

        async Task WhileStalledAsync(Uploader uploader, double waiting, Func<Task> check)
        {
            using var stop = new CancellationTokenSource();
            var uploads = Task.WhenAll(
                Enumerable.Range(0, stalled).Select(_ => uploader.StallAsync(stop.Token)));
            await Eventually.Holds(
                async () => await MetricAsync("kv_requests_waiting") > waiting,
                "the uploads wait for memory");
            await check();
            await stop.CancelAsync();
            await uploads;
            await Eventually.Holds(
                async () => await MetricAsync("kv_requests_waiting") == 0, "no upload waits");
        }

        async Task<double> MetricAsync(string name)
        {
            using var http = new HttpClient();
            return (await Scrape.OfAsync(http, url))[name];
        }
    }
}
