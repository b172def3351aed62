using Kv.Node.Api.Grpc;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Changes;

public sealed class LargeRequestsTests
{
    [Fact]
    public void Large_requests_share_one_limit_and_return_their_part_once()
    {
        var budget = new LargeRequests(100);
        var first = new LargeRequest(budget, 60);
        var refusal = Assert.Throws<EtcdException>(() => new LargeRequest(budget, 41));
        Assert.Equal(EtcdErrors.TooManyRequests.Message, refusal.Message);

        first.Dispose();
        first.Dispose();
        using var second = new LargeRequest(budget, 100);
        Assert.Throws<EtcdException>(() => new LargeRequest(budget, 1));
    }
}
