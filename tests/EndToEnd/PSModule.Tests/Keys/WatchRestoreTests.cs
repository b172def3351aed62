// Tests watches whose cluster is restored. A fake gateway drops the first stream, and then responds as the
// restored cluster.

using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class WatchRestoreTests
{
    [Theory]
    [InlineData(2, 3)]
    [InlineData(2, 60)]
    [InlineData(2, 1_000_000_003)]
    [InlineData(1, 3)]
    [InlineData(1, 1_000_000_003)]
    public async Task A_watch_without_a_snapshot_ends_with_one_error(int cluster, long revision)
    {
        await using var gateway = Restoring(cluster, revision);
        Assert.Equal(KvErrorId.RevisionFuture, Run(gateway, "Watch-KvKey a -Prefix").ErrorId);
    }

    [Theory]
    [InlineData(
        "a -Prefix -First 7",
        "Snapshot a1,Snapshot a2,Put a3,Snapshot a0,Snapshot a1,Delete a2,Delete a3")]
    [InlineData(
        "a -Prefix -Event Delete -First 6",
        "Snapshot a1,Snapshot a2,Snapshot a0,Snapshot a1,Delete a2,Delete a3")]
    [InlineData("'a[0-03-3]*' -First 3", "Put a3,Snapshot a0,Delete a3")]
    public async Task A_watch_with_a_snapshot_emits_the_restored_keys_and_deletes_the_others(
        string arguments, string expected)
    {
        await using var gateway = Restoring(2, 3);
        var result = Run(gateway, $"Watch-KvKey {arguments} -IncludeSnapshot").WithoutErrors();
        Assert.Equal(expected.Split(','), result.As<KvChange>().Select(static c => $"{c.Type} {c.Key}"));
    }

    [Fact]
    public async Task An_ordinary_compaction_still_ends_a_watch_with_a_snapshot()
    {
        const string Compacted = """{"result":{"header":{},"canceled":true,"compact_revision":"90"}}""";
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/watch"
            ? FakeReply.Stream(Created(FakeGateway.Header), Compacted)
            : FakeGateway.Healthy(request));
        Assert.Equal(KvErrorId.RevisionCompacted, Run(gateway, "Watch-KvKey a -IncludeSnapshot").ErrorId);
    }

    private static ShellResult Run(FakeGateway gateway, string script)
    {
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        return shell.Run(script);
    }

    private static FakeGateway Restoring(int cluster, long revision)
    {
        var watches = 0;
        var restored = $$""" "header":{"cluster_id":"{{cluster}}","revision":"{{revision}}"}""";
        var put = $$$"""{"result":{{{{FakeGateway.Header}}},"events":[{"kv":{{{Row("a3", 6)}}}}]}}""";
        return new FakeGateway(request => request.Path switch
        {
            "/v3/watch" when ++watches == 1 =>
                FakeReply.Stream(Created(FakeGateway.Header), put) with { IsEnded = true },
            "/v3/watch" => FakeReply.Stream(Created(restored)),
            "/v3/kv/range" when watches == 0 => Keys(FakeGateway.Header, "a1", "a2"),
            "/v3/kv/range" => Keys(restored, "a0", "a1"),
            _ => FakeGateway.Healthy(request),
        });
    }

    private static string Created(string header) => $"{{\"result\":{{{header},\"created\":true}}}}";

    private static FakeReply Keys(string header, params string[] keys) =>
        FakeReply.Json($"{{{header},\"kvs\":[{string.Join(',', keys.Select(static key => Row(key, 2)))}]}}");

    private static string Row(string key, long revision) =>
        $"{{\"key\":\"{Convert.ToBase64String(Encoding.UTF8.GetBytes(key))}\","
        + $"\"mod_revision\":\"{revision}\",\"version\":\"1\"}}";
}
