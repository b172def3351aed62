// Tests login by client certificate, and the errors for a certificate that is missing or rejected.

using System.Net;
using System.Security.Cryptography.X509Certificates;
using Harness;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

public sealed class CertificateLoginTests : IDisposable
{
    private const string Connect = "Connect-KvCluster $a -CACertificateFile $b -WaitSec 86400";

    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
    private readonly string _url = $"https://127.0.0.1:{Ports.FreeOne()}";
    private readonly Shell _shell = new();
    private readonly TestCertificates _ca;

    public CertificateLoginTests() => _ca = new TestCertificates(_folder);

    public void Dispose()
    {
        _shell.Dispose();
        _ca.Dispose();
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_module_logs_in_by_certificate_but_pages_and_proxies_cannot()
    {
        using var node = Start(TestPaths.NodeProgram);
        await node.WhenReadyAsync();
        var root = _ca.Issue("root", "root", []);
        var anna = _ca.Issue("anna", "anna", [], rsa: true);
        As(root, $$"""
            $password = [System.Net.NetworkCredential]::new('', 'pw').SecurePassword
            New-KvUser root -NoPassword; Grant-KvRole root root
            New-KvUser anna -Password $password; New-KvRole app; Grant-KvPermission app app/ -Prefix -Access ReadWrite; Grant-KvRole app anna
            $early = {{Connect}} -CertificateFile $c -KeyFile $d -NoDefault -Credential ([pscredential]::new('anna', $password))
            Enable-KvAuthentication -Confirm:$false
            Set-KvKey secret 1
            """).WithoutErrors();

        var watched = As(anna, "Use-KvLock app/l { Set-KvKey app/a 1 }; (Watch-KvKey app/a -FromRevision 1 -First 1).Value");
        Assert.Equal("1", watched.WithoutErrors().Single<string>());
        Assert.Equal(KvErrorId.PermissionDenied, As(anna, "Get-KvKey secret").ErrorId);

        // A password takes precedence, even if the connection is older than authentication.
        Assert.Equal(KvErrorId.PermissionDenied, _shell.Run("Get-KvKey secret -Connection $early").ErrorId);

        // Like a browser or a proxy, this client sends all requests over one connection with root's certificate.
        using var certificate = CertificateFiles.WithKey(root.Certificate, root.Key);
        using var other = anna.Load();
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificates = [certificate];
        handler.SslOptions.CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(_ca.AuthorityFile);
        using var http = new HttpClient(handler) { BaseAddress = new Uri(_url) };
        Assert.Contains("anna", await ListUsersAsync(http, false, CertificateProof.Header, CertificateProof.Of(certificate)!));
        Assert.Contains("common name", await ListUsersAsync(http, false, "Origin", _url));
        foreach (var wrong in new[] { "", "true", "?", CertificateProof.Of(other)! })
        {
            Assert.Contains("common name", await ListUsersAsync(http, false, CertificateProof.Header, wrong));
        }

        Assert.Contains("anna", await ListUsersAsync(http, true, "TE", "trailers"));
        Assert.Contains("common name", await ListUsersAsync(http, true, "Origin", "https://page.example"));

        AssertCertificateErrors();
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Errors_from_etcd_name_the_problem_with_the_certificate()
    {
        using var etcd = Start(Tools.Etcd);
        await etcd.WhenReadyAsync();
        var result = As(
            _ca.Issue("root", "root", []),
            "New-KvUser root -NoPassword; Grant-KvRole root root; Enable-KvAuthentication -Confirm:$false; Get-KvUser");
        Assert.Equal(KvErrorId.AuthFailed, result.ErrorId);
        Assert.Contains("without a common name", result.Errors[0].Exception.Message);
        AssertCertificateErrors();
    }

    private static async Task<string> ListUsersAsync(HttpClient http, bool isGrpc, string header, string value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, isGrpc ? "/etcdserverpb.Auth/UserList" : "/v3/auth/user/list")
        {
            Version = isGrpc ? HttpVersion.Version20 : HttpVersion.Version11,
            Content = isGrpc ? new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } } : new StringContent("{}"),
        };
        request.Headers.Add(header, value);
        using var response = await http.SendAsync(request);
        return await response.Content.ReadAsStringAsync() + response.Headers + response.TrailingHeaders;
    }

    /// <summary>These errors must also end -WaitSec.</summary>
    private void AssertCertificateErrors()
    {
        foreach (var protocol in new[] { "None", "Tls12" })
        {
            var missing = _shell.Run($"{Connect} -SslProtocol {protocol}", _url, _ca.AuthorityFile).Errors[0];
            Assert.Contains("the server requires a client certificate", missing.Exception.Message);
            Assert.Contains("-CertificateFile", missing.ErrorDetails.RecommendedAction);
        }

        using var foreign = new TestCertificates(_folder, "foreign");
        Assert.Contains("rejects the client certificate (CN=eve)", As(foreign.Issue("eve", "eve", []), "").Errors[0].Exception.Message);
        Assert.Contains("(CN=old) has expired", As(_ca.Issue("old", "old", [], daysLeft: -1), "").Errors[0].Exception.Message);
    }

    private ShellResult As(Issued user, string script) =>
        _shell.Run($"$null = {Connect} -CertificateFile $c -KeyFile $d\n{script}", _url, _ca.AuthorityFile, user.Certificate, user.Key);

    private ServerProcess Start(string program)
    {
        var own = _ca.IssueNode("node");
        return ServerProcess.Start(program,
        [
            "--data-dir", Path.Combine(_folder, "data"), "--listen-client-urls", _url, "--advertise-client-urls", _url,
            "--listen-peer-urls", $"http://127.0.0.1:{Ports.FreeOne()}",
            "--cert-file", own.Certificate, "--key-file", own.Key, "--trusted-ca-file", _ca.AuthorityFile, "--client-cert-auth",
        ], new Dictionary<string, string> { ["ETCD_ELECTION_TIMEOUT"] = "1000" });
    }
}
