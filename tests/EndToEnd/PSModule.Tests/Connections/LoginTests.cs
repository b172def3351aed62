// Tests that a login needs an encrypted connection to other machines.

using Harness;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

public sealed class LoginTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public void A_password_does_not_leave_the_machine_in_the_clear()
    {
        using var shell = new Shell();
        shell.Run("$user = [pscredential]::new('anna', [System.Net.NetworkCredential]::new('', 'x').SecurePassword)").WithoutErrors();

        // This is a loopback address on which nothing listens, but not one that is recognized as such.
        var url = $"http://[::ffff:127.0.0.2]:{Ports.FreeOne()}";
        Assert.Equal(
            KvErrorId.LoginNotProtected, shell.Run("Connect-KvCluster $a -Credential $user", url).ErrorId);
        Assert.Equal(
            KvErrorId.EndpointUnavailable,
            shell.Run("Connect-KvCluster $a -Credential $user -AllowUnencryptedAuthentication", url).ErrorId);
    }
}
