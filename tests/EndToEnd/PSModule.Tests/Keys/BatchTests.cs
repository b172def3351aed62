// Tests the requests for piped keys with a fake server.

using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class BatchTests
{
    [Fact]
    public async Task A_pipeline_within_another_writes_after_it()
    {
        var (underWay, together) = (0, 0);
        await using var gateway = new FakeGateway(request =>
        {
            if (request.Path == "/v3/kv/put")
            {
                together = Math.Max(together, Interlocked.Increment(ref underWay));
                Thread.Sleep(200);
                Interlocked.Decrement(ref underWay);
            }

            return FakeGateway.Healthy(request);
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run("& { [pscustomobject]@{ Key = 'a'; Value = 1 }; [pscustomobject]@{ Key = 'a'; Value = 2 } | Set-KvKey } | Set-KvKey").WithoutErrors();
        Assert.Equal(1, together);
    }

    [Theory]
    [InlineData("1..500 | ForEach-Object { [pscustomobject]@{ Key = \"k$_\"; Value = 1 } } | Set-KvKey -Batch 100")]
    [InlineData("$null = Import-KvKey $a -NonAtomic")]
    public async Task A_server_that_takes_fewer_operations_has_its_way(string script)
    {
        const string Put = "request_put";
        var written = 0;
        await using var gateway = new FakeGateway(r =>
        {
            var count = r.Path == "/v3/kv/put" ? 1 : r.Body.Split(Put).Length - 1;
            if (count > 10)
            {
                return FakeReply.Error(400, 3, "etcdserver: too many operations in txn request");
            }

            // A check has a condition that never holds.
            written += r.Body.Contains("\"-1\"", StringComparison.Ordinal) ? 0 : count;
            return count > 0
                ? FakeReply.Json($"{{{FakeGateway.Header},\"succeeded\":true}}")
                : FakeGateway.Healthy(r);
        });
        var file = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "keys.jsonl");
        File.WriteAllLines(file, ["{\"format\":\"kv-export\",\"version\":1}", .. Enumerable.Range(1, 500).Select(static i => $"{{\"key\":\"k{i}\",\"value\":\"1\"}}"), "{\"count\":500}"]);
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        shell.Run(script, file).WithoutErrors();
        Assert.Equal(500, written);
        Assert.InRange(gateway.Requests.Count, 50, 200);
    }
}
