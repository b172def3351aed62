// Tests Get-KvKeyHistory with a fake server.

using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class HistoryCommandTests
{
    [Fact]
    public async Task A_history_that_does_not_come_is_given_up()
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/watch"
            ? FakeReply.Stream($"{{\"result\":{{{FakeGateway.Header},\"created\":true}}}}")
            : FakeGateway.Healthy(request));
        using var shell = new Shell();
        Assert.Equal(KvErrorId.Timeout, shell.Run("$null = Connect-KvCluster $a; Get-KvKeyHistory h -TimeoutSec 1", gateway.Url).ErrorId);
    }
}
