// Tests Copy-KvKey with a fake server.

using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class KeyNameCommandTests
{
    [Fact]
    public async Task A_copy_is_without_a_lease_that_is_gone()
    {
        const string Row = "{\"key\":\"YQ==\",\"value\":\"MQ==\",\"mod_revision\":\"4\",\"create_revision\":\"4\",\"version\":\"1\"";
        const string Read = $"{{\"response_range\":{{\"kvs\":[{Row},\"lease\":\"9\"}}]}}}}";
        await using var gateway = new FakeGateway(static r => r switch
        {
            { Path: "/v3/lease/timetolive" } => FakeReply.Json($"{{{FakeGateway.Header},\"ID\":\"9\",\"TTL\":\"-1\"}}"),
            { Path: "/v3/kv/txn" } when r.Body.Contains("\"lease\":\"9\"", StringComparison.Ordinal) =>
                FakeReply.Error(404, 5, "etcdserver: requested lease not found"),
            { Path: "/v3/kv/txn" } => FakeReply.Json($"{{{FakeGateway.Header},\"succeeded\":true,\"responses\":[{Read}]}}"),
            _ => FakeGateway.Healthy(r),
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        var copied = shell.Run("Copy-KvKey a b").WithoutErrors();
        Assert.Contains("without a lease", Assert.Single(copied.Warnings), StringComparison.Ordinal);
        Assert.Contains("request_put", gateway.Requests.Last().Body, StringComparison.Ordinal);
    }
}
