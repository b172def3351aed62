// Tests Copy-KvKey with a fake server.

using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class KeyNameCommandTests
{
    [Fact]
    public async Task A_copy_fails_if_the_lease_of_its_key_is_gone()
    {
        const string Row = "{\"key\":\"YQ==\",\"value\":\"MQ==\",\"mod_revision\":\"4\",\"create_revision\":\"4\",\"version\":\"1\"";
        const string Read = $"{{\"response_range\":{{\"kvs\":[{Row},\"lease\":\"9\"}}]}}}}";
        await using var gateway = new FakeGateway(static r => r switch
        {
            { Path: "/v3/kv/txn" } when r.Body.Contains("\"lease\":\"9\"", StringComparison.Ordinal) =>
                FakeReply.Error(404, 5, "etcdserver: requested lease not found"),
            { Path: "/v3/kv/txn" } when r.Body.Contains("YQ==", StringComparison.Ordinal) =>
                FakeReply.Json($"{{{FakeGateway.Header},\"succeeded\":true,\"responses\":[{Read}]}}"),
            _ => FakeGateway.Healthy(r),
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        Assert.Equal(KvErrorId.LeaseNotFound, shell.Run("Copy-KvKey a b").ErrorId);
        Assert.Single(gateway.Requests, static r => r.Body.Contains("request_put", StringComparison.Ordinal));
    }
}
