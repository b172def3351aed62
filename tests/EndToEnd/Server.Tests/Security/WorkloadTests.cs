using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests.Security;

/// <summary>Logins with the tokens of a simulated GitHub.</summary>
[Trait("Needs", "linux")]
public sealed class WorkloadTests : IDisposable
{
    private const string Failed = "etcdserver: authentication failed, invalid user ID or password";

    private readonly IdentityCluster _cluster = new();

    private TestIssuer Issuer => _cluster.Issuer;

    private ServerProcess Node => _cluster.Nodes[0].Process!;

    private Dictionary<string, string> Job => new(Issuer.Variables()) { ["SSL_CERT_FILE"] = Issuer.AuthorityFile };

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_pull_request_previews_and_only_the_main_branch_writes()
    {
        await _cluster.StartAsync($"--audit-log={_cluster.Folder}/audit.log");
        _cluster.Write("kv.ps1", File.ReadAllText($"{DocsPage.Repository}/docs/pipelines.md").Split("<!-- kv.ps1 -->\n\n```powershell")[1].Split("```")[0]);
        Directory.CreateDirectory($"{_cluster.Folder}/config");
        _cluster.Write("config/color", "blue");
        _cluster.Write("push", Issuer.Token());
        Issuer.Job = TestIssuer.PullRequest;
        var shell = await Command.TryAsync("dotnet", Job, Pwsh.Arguments($$"""
            function Register-PSResourceRepository {}; function Install-PSResource {}
            function Get-Refusal($command) { try { $null = & $command } catch { $_.FullyQualifiedErrorId.Split(',')[0] } }
            Set-Location '{{_cluster.Folder}}'
            $env:ETCDCTL_ENDPOINTS, $env:ETCDCTL_CACERT = '{{_cluster.Nodes[0].ClientUrl}}', 'ca.crt'
            $env:ETCDCTL_USER, $env:ETCDCTL_IDENTITY, $env:ETCDCTL_AUDIENCE = 'preview', 'github', 'kv-production'
            $results = (./kv.ps1).Key, (Get-Refusal { ./kv.ps1 -Apply }), (Get-Refusal { Connect-KvCluster -User deploy -Identity github -Audience kv-production }),
                (Get-Refusal { Connect-KvCluster $env:ETCDCTL_ENDPOINTS.Replace('https', 'http') -AllowUnencryptedAuthentication })
            $null = Connect-KvCluster -User deploy -Identity file:push | Get-KvClusterStatus | Connect-KvCluster
            Set-KvKey app/color blue
            "$results"
            """));
        Assert.EndsWith("app/color KvPermissionDenied KvAuthFailed KvLoginNotProtected\n", shell.Output + shell.Error);
        await Node.WhenLoggedAsync("no rule matches: ref is \"refs/pull/7/merge\"");

        Node.Terminate();
        await Node.WhenExitedAsync();
        var audit = await File.ReadAllTextAsync($"{_cluster.Folder}/audit.log");
        Assert.Contains(
            $"\"user\":\"deploy\",\"issuer\":\"{Issuer.Url}\",\"subject\":\"repo:shop/config:ref:refs/heads/main\",\"repository\":\"shop/config\",\"run\":\"4711\"",
            Assert.Single(audit.Split('\n'), line => line.Contains("KV/Put")));
        Assert.DoesNotContain("eyJ", audit);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task Kvctl_gets_a_token_from_each_source_or_names_the_problem()
    {
        await _cluster.StartAsync();
        var (token, failures) = (Issuer.Token(), 0);
        Issuer.Fault = _ => failures++ switch { 0 => (403, ""), 1 => (0, ""), < 5 => (503, ""), _ => null };
        await File.WriteAllTextAsync($"{_cluster.Folder}/token", token + "\r\n", System.Text.Encoding.Unicode);
        foreach (var (arguments, expected) in new[]
        {
            ("--identity github --audience kv-production", "OK"), ("", "OK"), ($"--identity file:{_cluster.Folder}/token", "OK"),
            ("--user root:pw", "OK"), ("--identity github --audience other", Failed), ("--identity github", "needs an audience"),
            ("--identity env:UNSET", "UNSET is not set"), ($"--identity file:{_cluster.RulesFile}", "does not provide a JSON Web Token"),
            ($"--debug --identity env:{token}", "must be github"), ("--identity env:ID --password pw", "cannot be used with a password"),
        })
        {
            var variables = new Dictionary<string, string>(Job) { ["ID"] = token, ["ETCDCTL_USER"] = "deploy", ["ETCDCTL_IDENTITY"] = "env:ID" };
            var result = await KvCtl.TryAsync(
                variables, [.. _cluster.Flags, .. $"put app/k v {arguments}".Trim().Split(' ')]);
            Assert.Contains(expected, result.Output + result.Error);
            Assert.DoesNotContain("eyJ", result.Output + result.Error);
        }

        var claims = await KvCtl.TryAsync(Job, "identity", "--identity=github", "--audience=kv-production");
        Assert.Equal("", claims.Error);
        Assert.Equal("456789", (string?)JsonNode.Parse(claims.Output)!["repository_id"]);
    }

    [Fact]
    public async Task A_user_moves_from_a_password_to_tokens_and_back()
    {
        await _cluster.StartAsync();
        using var client = Connect();
        Assert.Contains("was created without a password", (await SetPasswordAsync("pw")).Error);
        Assert.Contains("would lock root out", (await SetPasswordAsync("", "root")).Error);
        await _cluster.AsRootAsync("user delete deploy", "user add deploy:pw");

        await SetPasswordAsync("");
        Assert.Equal(
            (false, false, true),
            (await WorksAsync(""), await WorksAsync("pw"), await WorksAsync(Issuer.Token())));
        await SetPasswordAsync("pw");
        Assert.Equal((true, false), (await WorksAsync("pw"), await WorksAsync(Issuer.Token())));

        async Task<bool> WorksAsync(string password) =>
            (await LogInAsync(client, "deploy", password)).Status == HttpStatusCode.OK;

        Task<CommandResult> SetPasswordAsync(string password, string user = "deploy") =>
            KvCtl.TryWithInputAsync(
            password + "\n",
            [.. _cluster.Flags, "--user=root:pw", "user", "passwd", user, "--interactive=false"]);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task Connecting_with_a_wait_outlasts_a_request_that_gets_no_token()
    {
        await _cluster.StartAsync();
        var since = new Lazy<DateTime>(() => DateTime.UtcNow);
        Issuer.Fault = _ => DateTime.UtcNow < since.Value.AddSeconds(5) ? (503, "") : null;

        var shell = await Command.TryAsync("dotnet", Job, Pwsh.Arguments($$"""
            $env:ETCDCTL_CACERT = '{{_cluster.AuthorityFile}}'
            $env:ETCDCTL_AUDIENCE = '{{TestIssuer.Audience}}'
            $limits = @{ WaitSec = 120; OperationTimeoutSeconds = 3; ConnectionTimeoutSeconds = 3 }
            (Connect-KvCluster {{_cluster.Nodes[0].ClientUrl}} -User deploy -Identity github @limits).UserName
            """));

        Assert.Equal(("", "deploy"), (shell.Error, shell.Output.Trim()));
    }

    [Fact]
    public async Task The_identity_variable_yields_to_a_password_or_a_certificate()
    {
        await _cluster.StartAsync();
        var (folder, job) = (_cluster.Folder, Job);
        await Command.RunAsync(
            Tools.KvNode, "cluster-key", "client", $"{folder}/kv.key", "--user=root",
            $"--out={folder}/root.crt");
        (job["ETCDCTL_IDENTITY"], job["ETCDCTL_USER"]) = ("env:UNSET", "deploy");
        string[] put = [.. _cluster.Flags, "put", "k", "v"];
        string[] certificate = [$"--cert={folder}/root.crt", $"--key={folder}/root.key"];

        Assert.Equal("OK\n", (await KvCtl.TryAsync(job, [.. put, .. certificate])).Output);
        Assert.Contains(
            "UNSET", (await KvCtl.TryAsync(job, [.. put, .. certificate, "--user=deploy"])).Error);
        var shell = await Command.TryAsync("dotnet", job, Pwsh.Arguments($$"""
            Set-Location '{{folder}}'
            $env:ETCDCTL_ENDPOINTS, $env:ETCDCTL_CACERT = '{{_cluster.Nodes[0].ClientUrl}}', 'ca.crt'
            $null = Connect-KvCluster -CertificateFile root.crt -KeyFile root.key
            Set-KvKey k v
            $env:ETCDCTL_USER, $env:ETCDCTL_PASSWORD = 'root', 'pw'
            $null = Connect-KvCluster
            try { Set-KvUser deploy (ConvertTo-SecureString pw -AsPlainText) -ErrorAction Stop }
                catch { "$_" }
            """));
        Assert.Equal("", shell.Error);
        Assert.Contains("was created without a password", shell.Output);
        (job["ETCDCTL_USER"], job["ETCDCTL_PASSWORD"]) = ("root", "pw");
        Assert.Equal("OK\n", (await KvCtl.TryAsync(job, put)).Output);
    }

    [Fact]
    public async Task A_proxy_that_refuses_is_named_without_its_password()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, Ports.FreeOne());
        proxy.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                using var client = await proxy.AcceptSocketAsync();
                await client.ReceiveAsync(new byte[4096]);
                await client.SendAsync("HTTP/1.1 502 -\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
            }
        });
        var job = new Dictionary<string, string>
        {
            ["HTTPS_PROXY"] = $"http://anna:s3cret@{proxy.LocalEndpoint}",
            ["NO_PROXY"] = "other.invalid",
        };
        _cluster.Write("identities.yaml", Issuer.Rules.Replace(Issuer.Url, "https://issuer.invalid"));
        await Command.RunAsync(Tools.KvNode, "cluster-key", $"{_cluster.Folder}/kv.key");
        string[] files =
            [$"--cluster-key-file={_cluster.Folder}/kv.key", $"--identity-file={_cluster.RulesFile}"];

        var check = await Command.TryAsync(
            Tools.KvNode, job, ["check", .. _cluster.Nodes[0].Flags, .. files]);

        Assert.Contains($"'http://{proxy.LocalEndpoint}/'", check.Output);
        Assert.DoesNotContain("s3cret", check.Output);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Etcdctl_sends_the_token_as_its_password()
    {
        await _cluster.StartAsync();
        Assert.Equal("OK\n", await Command.RunAsync(
            Tools.NewEtcdCtl,
            KvCtl.WithLimits([.. _cluster.Flags, $"--user=deploy:{Issuer.Token()}", "put", "app/k", "v"])));
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task Withdrawn_access_ends_calls_and_streams_and_only_the_log_has_the_reason()
    {
        await _cluster.StartAsync("--log-level=debug");
        await AssertWithdrawnAsync("deploy", "{}", () => _cluster.AsRootAsync("user grant-role deploy root"), "the user has the root role");
        await _cluster.AsRootAsync("user revoke-role deploy root");
        await AssertWithdrawnAsync("preview", TestIssuer.PullRequest, () => _cluster.AsRootAsync("user grant-role preview deploy"), "but the user can write");
        await AssertWithdrawnAsync("deploy", "{}", () => Task.FromResult(_cluster.Write("identities.yaml", Issuer.Rules.Replace("push", "release"))), "event_name is \"push\"");
        await AssertWithdrawnAsync("deploy", """{"event_name": "release"}""", () => _cluster.AsRootAsync("user delete deploy"), "the user does not exist");
        await _cluster.AsRootAsync("user add deploy:pw");
        await AssertRefusedAsync("deploy", Issuer.Token("""{"event_name": "release"}"""), "the user has a password");
        await AssertRefusedAsync("preview", Issuer.Token().PadRight(1_000_000, 'A'), "exceeds 16 KiB");
        Assert.DoesNotContain("eyJ", Node.Log);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task A_watch_ends_when_its_token_expires()
    {
        await _cluster.StartAsync();
        Issuer.LifeSeconds = 30;
        await AssertWithdrawnAsync("deploy", "{}", () => Task.CompletedTask, "the token expired");
    }

    [Fact]
    public async Task Tokens_need_TLS()
    {
        var url = $"http://127.0.0.1:{Ports.FreeOne()}";
        await _cluster.StartAsync($"--listen-client-urls={_cluster.Nodes[0].ClientUrl},{url}");
        using var secure = Connect();
        using var plain = new JsonClient(url);
        Assert.Equal(Failed, (string?)(await LogInAsync(plain, "deploy", Issuer.Token())).Body["message"]);
        await Node.WhenLoggedAsync("does not use TLS");
        var login = (await LogInAsync(secure, "deploy", Issuer.Token())).Body["token"];
        Assert.Contains(
            "invalid auth token",
            (await KvCtl.TryAsync($"--endpoints={url}", $"--auth-jwt-token={login}", "get", "app/k")).Error);
        Assert.Contains("needs TLS", (await KvCtl.TryAsync($"--endpoints={url}", "--user=deploy", "--identity=env:ID", "get", "app/k")).Error);
    }

    [Fact]
    [Trait("Tier", "faults")]
    public async Task A_node_starts_and_accepts_passwords_while_its_issuer_is_silent()
    {
        Issuer.Fault = _ => (0, "");
        await _cluster.StartAsync();
        using var client = Connect();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await LogInAsync(client, "deploy", Issuer.Token())).Status);
        Assert.Equal(HttpStatusCode.OK, (await LogInAsync(client, "root", "pw")).Status);
    }

    [Fact]
    public async Task The_check_fails_for_an_invalid_rule_and_warns_about_an_issuer()
    {
        await Command.RunAsync(Tools.KvNode, "cluster-key", $"{_cluster.Folder}/kv.key");
        await CheckAsync(0, $"ok       identities: read the keys of {Issuer.Url}; users: deploy, preview");
        Issuer.Fault = _ => (403, "");
        await CheckAsync(0, "warning  identities: .* HTTP 403; check bearer-token-file");
        _cluster.Write("identities.yaml", Issuer.Rules.Replace("repository_id", "repository"));
        await CheckAsync(
            0, @"warning  identities: identities.yaml\(7\): the rule for deploy has neither sub nor");
        _cluster.Write("identities.yaml", Issuer.Rules.Replace("heads/main", "heads/*"));
        await CheckAsync(1, @"failed   identities: identities.yaml\(8\): ref cannot have wildcards");

        async Task CheckAsync(int exitCode, string line)
        {
            string[] check = ["check", .. _cluster.Nodes[0].Flags, $"--cluster-key-file={_cluster.Folder}/kv.key", $"--identity-file={_cluster.RulesFile}"];
            CommandResult result = null!;
            await Eventually.Holds(async () => !(result = await Command.TryAsync(Tools.KvNode, check)).Output.Contains("no response within"), "the issuer responds in time");
            Assert.Matches(line, result.Output);
            Assert.Equal(exitCode, result.ExitCode);
        }
    }

    private static Task<JsonReply> LogInAsync(JsonClient client, string user, string password) =>
        client.PostAsync("/v3/auth/authenticate", $$"""{"name": "{{user}}", "password": "{{password}}"}""");

    private JsonClient Connect() => new(_cluster.Nodes[0].ClientUrl, _cluster.AuthorityFile);

    private async Task AssertRefusedAsync(string user, string token, string reason)
    {
        using var client = Connect();
        Assert.Equal(Failed, (string?)(await LogInAsync(client, user, token)).Body["message"]);
        await Node.WhenLoggedAsync(reason);
    }

    private async Task AssertWithdrawnAsync(string user, string claims, Func<Task> withdraw, string reason)
    {
        await _cluster.AsRootAsync("put app/vote/1 before");
        var (token, key) = (Issuer.Token(claims), JsonClient.Base64("app/vote"));
        using var client = Connect();
        client.UseToken((string?)(await LogInAsync(client, user, token)).Body["token"]);
        using var watch = await client.OpenAsync("/v3/watch", $$"""{"create_request": {"key": "{{key}}"} }""");
        using var election = await client.OpenAsync("/v3/election/observe", $$"""{"name": "{{key}}"}""");
        Assert.Null((await JsonClient.ResultAsync(watch))["canceled"]);
        await JsonClient.ResultAsync(election);

        await withdraw();
        await Eventually.Holds(async () => (await JsonClient.ResultAsync(watch))["canceled"] is not null, "the watch ends");
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.PostAsync("/v3/kv/range", $$"""{"key": "{{key}}"}""")).Status);
        await _cluster.AsRootAsync("put app/vote/1 after");
        Assert.Contains("invalid auth token", await election.ReadLineAsync());
        await AssertRefusedAsync(user, token, reason);
    }
}
