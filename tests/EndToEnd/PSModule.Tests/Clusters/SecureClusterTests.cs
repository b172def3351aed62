// Tests the peer port of a local cluster with TLS, with curl as the client.

using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

[Collection("own clusters")]
public sealed class SecureClusterTests : IDisposable
{
    private readonly Shell _shell = new();
    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;

    public SecureClusterTests() => _shell.Run("$env:KVNODE = $a", TestPaths.NodeProgram).WithoutErrors();

    public void Dispose()
    {
        _shell.Run("Get-KvNode safe* | Stop-KvNode -Force");
        _shell.Dispose();
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task The_peer_port_rejects_clients_and_a_cluster_with_one_authority_starts_with_a_warning()
    {
        const string Start = "Start-KvNode safepeer-n1 3>&1 | ForEach-Object Message";
        var node = _shell.Run("New-KvCluster safepeer -Count 1 -Tls -Path $a", Inside("safepeer")).WithoutErrors().Single<KvNode>();
        _shell.Run("New-KvCertificate $a -SignedBy $b", Inside("user.crt"), node.CACertificateFile).WithoutErrors();
        Assert.Empty(_shell.Run(Start).WithoutErrors().Output);
        Assert.False(await OpensPeerPortAsync());

        _shell.Run("Stop-KvNode safepeer-n1").WithoutErrors();
        Array.ForEach(Directory.GetFiles(Inside("safepeer/certificates"), "peer*"), File.Delete);
        Assert.Contains("can act as a member", _shell.Run(Start).WithoutErrors().Single<string>(), StringComparison.Ordinal);
        Assert.True(await OpensPeerPortAsync());

        async Task<bool> OpensPeerPortAsync() => (await Harness.Command.TryAsync(
            "curl", "--fail", "--insecure", "--noproxy", "*", "--cert", Inside("user.crt"), "--key", Inside("user.key"), $"{node.PeerUrl}/members")).ExitCode == 0;
    }

    private string Inside(string name) => Path.Combine(_folder, name);
}
