// Tests watches during connection failures, which a fake gateway produces at defined points.

using System.Collections.Concurrent;
using System.Net;
using Harness;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Newtonsoft.Json.Linq;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
public sealed class WatchResumeTests
{
    private const string Created = $"{{\"result\":{{{FakeGateway.Header},\"created\":true}}}}";
    private const string Compacted = """{"result":{"header":{},"canceled":true,"compact_revision":"90"}}""";

    [Fact]
    public async Task It_goes_on_elsewhere_from_the_revision_after_the_last()
    {
        var starts = new ConcurrentQueue<long>();
        await using var first = new FakeGateway(Losing(starts, Event(7)));
        await using var second = new FakeGateway(Lasting(starts, Event(8), Event(9)));
        using var shell = Connect(first, second);
        var result = shell.Run("Watch-KvKey a -First 3 -Verbose").WithoutErrors();
        Assert.Equal([7L, 8L, 9L], result.As<KvChange>().Select(static c => c.ModRevision));
        Assert.Equal([0L, 8L], starts);
        Assert.Contains(result.Verbose, v => v.Contains("resuming at revision 8") && v.Contains(first.Url));
    }

    [Fact]
    public async Task It_misses_nothing_if_lost_before_the_first_event()
    {
        // The watch started after revision 5 (that of the header), so the next expected revision is 6.
        var starts = new ConcurrentQueue<long>();
        await using var first = new FakeGateway(Losing(starts));
        await using var second = new FakeGateway(Lasting(starts, Event(6)));
        using var shell = Connect(first, second);
        Assert.Equal(6, shell.Run("Watch-KvKey a -First 1").WithoutErrors().Single<KvChange>().ModRevision);
        Assert.Equal([0L, 6L], starts);
    }

    [Fact]
    public async Task Progress_moves_the_place_to_resume()
    {
        var starts = new ConcurrentQueue<long>();
        await using var first = new FakeGateway(Losing(starts, "{\"result\":{\"header\":{\"revision\":\"40\"}}}"));
        await using var second = new FakeGateway(Lasting(starts, Event(41)));
        using var shell = Connect(first, second);
        Assert.Single(shell.Run("Watch-KvKey a -First 1").WithoutErrors().Output);
        Assert.Equal([0L, 41L], starts);
    }

    [Fact]
    public async Task A_server_that_stops_is_a_loss_and_not_an_error()
    {
        var starts = new ConcurrentQueue<long>();
        await using var first = new FakeGateway(Losing(
            starts, Event(6), "{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"etcdserver: server stopped\"}}"));
        await using var second = new FakeGateway(Lasting(starts, Event(7)));
        using var shell = Connect(first, second);
        Assert.Equal(2, shell.Run("Watch-KvKey a -First 2").WithoutErrors().Output.Count);
    }

    [Fact]
    public async Task A_member_that_falls_silent_is_left()
    {
        // Simulates a network partition: the connection stays open, but no data arrives, and status requests are not answered.
        var starts = new ConcurrentQueue<long>();
        var isCut = false;
        await using var first = new FakeGateway(request =>
        {
            if (request.Path == "/v3/watch")
            {
                isCut = true;
                return Lasting(starts, Event(6))(request);
            }

            return isCut ? FakeReply.Silence() : FakeGateway.Healthy(request);
        });
        await using var second = new FakeGateway(Lasting(starts, Event(7)));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -OperationTimeoutSeconds 10", (object)new[] { first.Url, second.Url }).WithoutErrors();
        var result = shell.Run("Watch-KvKey a -First 2 -Verbose").WithoutErrors();
        Assert.Equal([6L, 7L], result.As<KvChange>().Select(static c => c.ModRevision));
        Assert.Equal([0L, 7L], starts);
        Assert.Contains(result.Verbose, v => v.Contains("resuming at revision 7"));
    }

    [Fact]
    public async Task It_outlives_a_login_that_fails_for_want_of_a_leader()
    {
        var starts = new ConcurrentQueue<long>();
        var logins = 0;
        await using var gateway = new FakeGateway(request => request.Path == "/v3/auth/authenticate"
            ? ++logins == 2 ? FakeReply.Error(503, 14, "etcdserver: request timed out") : FakeReply.Json($"{{{FakeGateway.Header},\"token\":\"t\"}}")
            : starts.IsEmpty
                ? Lasting(starts, Event(6), "{\"result\":{\"canceled\":true,\"cancel_reason\":\"etcdserver: invalid auth token\"}}")(request)
                : Lasting(starts, Event(7))(request));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -Credential ([pscredential]::new('anna', $b))", gateway.Url, new NetworkCredential("", "pw").SecurePassword).WithoutErrors();
        Assert.Equal([6L, 7L], shell.Run("Watch-KvKey a -First 2").WithoutErrors().As<KvChange>().Select(static c => c.ModRevision));
        Assert.Equal(3, logins);
    }

    [Fact]
    public async Task Compaction_ends_it_with_the_oldest_revision_left()
    {
        await using var gateway = new FakeGateway(Lasting(
            new ConcurrentQueue<long>(), "{\"result\":{\"header\":{},\"canceled\":true,\"compact_revision\":\"90\"}}"));
        using var shell = Connect(gateway);
        var result = shell.Run("Watch-KvKey a -FromRevision 3");
        Assert.Equal(KvErrorId.RevisionCompacted, result.ErrorId);
        Assert.Equal(90, Assert.IsType<KvRevisionException>(result.Errors[0].Exception).CompactRevision);
    }

    [Theory]
    [InlineData("Wait-KvKey a", "YQ==")]
    [InlineData("Watch-KvElection a -First 1", "YS8x")]
    public async Task Who_wants_the_state_reads_it_again_after_a_compaction(string script, string key)
    {
        var reads = 0;
        await using var gateway = new FakeGateway(request => request.Path != "/v3/kv/range"
            ? Lasting(new ConcurrentQueue<long>(), reads == 1 ? [Compacted] : [])(request)
            : FakeReply.Json(++reads == 1
                ? $"{{{FakeGateway.Header}}}"
                : $"{{{FakeGateway.Header},\"kvs\":[{{\"key\":\"{key}\",\"mod_revision\":\"95\","
                    + "\"lease\":\"1\",\"version\":\"1\"}]}"));
        using var shell = Connect(gateway);
        Assert.Single(shell.Run(script).WithoutErrors().Output);
        Assert.Equal(2, reads);
    }

    [Fact]
    public async Task A_refused_watch_ends_with_the_servers_reason()
    {
        await using var gateway = new FakeGateway(static r => r.Path != "/v3/watch" ? FakeGateway.Healthy(r) : FakeReply.Stream(
            "{\"result\":{\"watch_id\":\"-1\",\"created\":true,\"canceled\":true,\"cancel_reason\":\"rpc error: code = PermissionDenied desc = etcdserver: permission denied\"}}"));
        using var shell = Connect(gateway);
        Assert.Equal(KvErrorId.PermissionDenied, shell.Run("Watch-KvKey a").ErrorId);
    }

    [Fact]
    public async Task Waiting_for_a_lost_cluster_ends_at_the_limit()
    {
        var gateway = new FakeGateway(Lasting(new ConcurrentQueue<long>(), Event(6)));
        using var shell = Connect(gateway);
        using var pipeline = shell.Create("Watch-KvKey a -TimeoutSec 1 -ErrorAction Continue");
        using var output = new System.Management.Automation.PSDataCollection<System.Management.Automation.PSObject>();
        var running = pipeline.BeginInvoke<System.Management.Automation.PSObject, System.Management.Automation.PSObject>(null, output);
        await Eventually.Holds(() => output.Count == 1, "the first event comes");
        await gateway.DisposeAsync();
        await Eventually.Holds(() => running.IsCompleted, "the watch ends");
        Assert.Contains(pipeline.Streams.Warning, static w => w.Message.Contains("waiting for an available endpoint"));
        Assert.StartsWith(KvErrorId.EndpointUnavailable, Assert.Single(pipeline.Streams.Error).FullyQualifiedErrorId);
    }

    [Fact]
    public async Task A_watch_that_starts_in_an_outage_ends_at_its_limit()
    {
        var gateway = new FakeGateway(FakeGateway.Healthy);
        using var shell = Connect(gateway);
        await gateway.DisposeAsync();
        Assert.Equal(KvErrorId.EndpointUnavailable, shell.Run("Watch-KvKey a -TimeoutSec 1").ErrorId);
    }

    private static string Event(long revision) =>
        $"{{\"result\":{{{FakeGateway.Header},\"events\":[{{\"kv\":{{\"key\":\"YQ==\",\"mod_revision\":\"{revision}\",\"version\":\"1\"}}}}]}}}}";

    private static Func<FakeRequest, FakeReply> Losing(ConcurrentQueue<long> starts, params string[] lines) =>
        Watch(starts, FakeReply.Stream([Created, .. lines]) with { IsDropped = true });

    private static Func<FakeRequest, FakeReply> Lasting(ConcurrentQueue<long> starts, params string[] lines) =>
        Watch(starts, FakeReply.Stream([Created, .. lines]));

    private static Func<FakeRequest, FakeReply> Watch(ConcurrentQueue<long> starts, FakeReply reply) => request =>
    {
        if (request.Path != "/v3/watch")
        {
            return FakeGateway.Healthy(request);
        }

        starts.Enqueue((long?)JObject.Parse(request.Body)["create_request"]!["start_revision"] ?? 0);
        return reply;
    };

    private static Shell Connect(params FakeGateway[] gateways)
    {
        var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", (object)gateways.Select(static g => g.Url).ToArray()).WithoutErrors();
        return shell;
    }
}
