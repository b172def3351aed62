// Tests New-KvDiscoveryToken with a fake registry.

using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

public sealed class DiscoveryCommandTests
{
    [Fact]
    public async Task A_registry_that_refuses_is_quoted()
    {
        await using var gateway = new FakeGateway(static _ => FakeReply.Json("{}"));
        using var shell = new Shell();
        var result = shell.Run("New-KvDiscoveryToken -Registry $a", gateway.Url);
        Assert.Equal(KvErrorId.RequestRefused, result.ErrorId);
    }
}
