// Tests Connect-KvCluster with a host that does not respond yet.

using Harness;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

public sealed class ConnectWaitTests
{
    [Theory]
    [InlineData("", 1)]
    [InlineData("-MaximumRetryCount 1 -OperationTimeoutSeconds 86400", 2)]
    public void It_retries_only_as_often_as_requested(string parameters, int attempts)
    {
        using var shell = new Shell();
        var result = shell.Run($"Connect-KvCluster 127.0.0.1:{Ports.FreeOne()} -Verbose {parameters}");
        Assert.Equal((KvErrorId.EndpointUnavailable, attempts), (result.ErrorId, result.Verbose.Count));
    }

    [Fact]
    public async Task The_time_limit_and_a_wrong_password_end_the_wait()
    {
        await using var gateway = new FakeGateway(static _ => FakeReply.Error(400, 3, "etcdserver: authentication failed, invalid user ID or password"));
        using var shell = new Shell();
        Assert.Equal(KvErrorId.EndpointUnavailable, shell.Run($"Connect-KvCluster 127.0.0.1:{Ports.FreeOne()} -WaitSec 1").ErrorId);
        Assert.Equal(
            KvErrorId.AuthFailed,
            shell.Run("Connect-KvCluster $a -WaitSec 86400 -Credential ([pscredential]::new('anna', [securestring]::new()))", gateway.Url).ErrorId);
    }
}
