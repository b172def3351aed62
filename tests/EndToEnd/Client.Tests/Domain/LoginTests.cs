using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Text.RegularExpressions;
using static Kv.Client.Tests.Domain.SharedDomain;

namespace Kv.Client.Tests.Domain;

[Trait("Tier", "domain")]
[Trait("Tier", "ci")]
public sealed class LoginTests(SharedDomain domain) : IClassFixture<SharedDomain>
{
    /// <summary>The first message of NTLM, as Windows sends it for an IP address.</summary>
    private const string Ntlm = "Negotiate TlRMTVNTUAABAAAAl4II4gAAAAAAAAAAAAAAAAAAAAAKAGFKAAAADw==";

    private readonly DomainCluster _cluster = domain.Cluster;

    private string Url => _cluster.Urls[0];

    [Theory]
    [InlineData("anna", null, "ops", "anna@CORP.EXAMPLE")]
    [InlineData("web1", null, "deploy", "WEB1$@CORP.EXAMPLE")]
    [InlineData("busy", "ops", "ops", "busy@CORP.EXAMPLE")]
    public async Task A_member_of_a_group_logs_in_with_each_client_at_each_member(
        string account, string? asked, string user, string principal)
    {
        await DomainCluster.BecomeAsync(account);
        foreach (var node in _cluster.Nodes)
        {
            var key = $"app/{account}";
            Assert.Equal(["", "", ""], await domain.WriteWithAllAsync(_cluster.UrlOf(node), key, asked));

            var line = $"\"user\":\"{user}\",\"principal\":\"{principal}\".*KV/Put.*\"{key}\"";
            var file = $"{_cluster.Folder}/{node.Name}.audit";
            await Eventually.Holds(
                async () => Regex.Count(await File.ReadAllTextAsync(file), line.Replace("$", @"\$")) == 3,
                $"the audit log of {node.Name} names {principal} three times");
        }
    }

    [Theory]
    [InlineData("Negotiate")]
    [InlineData("Kerberos")]
    public async Task The_reply_to_a_ticket_authenticates_the_member(string package)
    {
        await DomainCluster.BecomeAsync("anna");
        var url = new Uri($"{_cluster.UrlOf(_cluster.Nodes[0])}/kv/kerberos");
        using var context = new NegotiateAuthentication(new NegotiateAuthenticationClientOptions
        {
            Package = package,
            TargetName = $"HTTP/{url.Host}",
            RequireMutualAuthentication = true,
        });
        using var http = DomainCluster.NewHttp();
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Headers.Authorization = new("Negotiate", context.GetOutgoingBlob((string?)null, out _));

        using var response = await http.SendAsync(request);

        context.GetOutgoingBlob(Assert.Single(response.Headers.WwwAuthenticate).Parameter, out var status);
        Assert.Equal(NegotiateAuthenticationStatusCode.Completed, status);
        Assert.True(context.IsMutuallyAuthenticated);
    }

    [Theory]
    [InlineData("bob", null, "no rule in the identity file admits \"bob@CORP.EXAMPLE\"")]
    [InlineData("web1", "ops", "admits \"WEB1$@CORP.EXAMPLE\" as the user \"ops\"")]
    [InlineData("other-anna", "reader", "no rule in the identity file admits \"anna@OTHER.EXAMPLE\"")]
    [InlineData("anna", "admin", "has the root role, but its rule lacks allow-root")]
    [InlineData("anna", "root", "as the user \"root\"")]
    [InlineData("anna", "reader", "permission denied")]
    public async Task Each_client_reports_why_an_account_is_refused(
        string account, string? user, string error)
    {
        await DomainCluster.BecomeAsync(account);
        Assert.All(
            await domain.WriteWithAllAsync(Url, "app/refused", user), text => Assert.Contains(error, text));
    }

    /// <summary>The domain has no user WEB1, so it gives a ticket with that name to the computer
    /// WEB1$.</summary>
    [Theory]
    [InlineData("--request-pac")]
    [InlineData("--no-request-pac")]
    public async Task A_computer_does_not_match_the_rule_of_a_missing_user_with_its_name(string flag)
    {
        var kinit = await Command.TryWithInputAsync(
            $"{DomainCluster.Lab}/tool", "Only-for-tests-1\n", "kinit", flag, "WEB1");
        Assert.Equal(0, kinit.ExitCode);

        var (status, text) = await PostAsync(
            Url, NewHeader(), request => request.RequestUri = new($"{request.RequestUri}?user=reader"));
        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Matches(@"no rule .* admits ""WEB1\$@CORP.EXAMPLE""|lacks the signed data", text);
    }

    [Fact]
    public async Task A_ticket_without_groups_is_neither_admitted_nor_refused_by_the_rule_of_a_group()
    {
        await DomainCluster.BecomeAsync("other-anna");
        var (status, text) = await PostAsync(Url, NewHeader());
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("groups cannot be determined", text);
    }

    [Theory]
    [InlineData("unregistered.corp.example", "the service name HTTP/unregistered.corp.example")]
    [InlineData("127.0.0.1", "Use the member's host name")]
    public async Task Each_client_explains_an_address_without_a_service_name(string host, string advice)
    {
        await DomainCluster.BecomeAsync("anna");
        var errors = await domain.WriteWithAllAsync(
            Url.Replace("kv1.corp.example", host), "app/a", seconds: 10);
        Assert.All(errors, text => Assert.Contains(advice, text));
    }

    [Fact]
    public async Task Each_client_explains_a_missing_ticket()
    {
        File.Delete(DomainCluster.TicketFile);
        Assert.All(await domain.WriteWithAllAsync(Url, "app/a"), text => Assert.Contains("klist", text));
    }

    [Fact]
    public async Task Each_client_explains_a_wrong_clock()
    {
        await DomainCluster.BecomeAsync("anna");
        NewHeader();
        // Clients add this field of the ticket file to their clock.
        var tickets = await File.ReadAllBytesAsync(DomainCluster.TicketFile);
        BinaryPrimitives.WriteInt32BigEndian(tickets.AsSpan(8), 3600);
        await File.WriteAllBytesAsync(DomainCluster.TicketFile, tickets);

        Assert.All(await domain.WriteWithAllAsync(Url, "app/a"), text => Assert.Contains("the clocks", text));
    }

    [Fact]
    public async Task No_client_sends_a_ticket_over_plain_HTTP()
    {
        var errors = await domain.WriteWithAllAsync(Url.Replace("https:", "http:"), "app/a");
        Assert.All(errors, text => Assert.Matches("needs TLS|use https://", text));
    }

    [Fact]
    public async Task A_member_refuses_a_ticket_over_plain_HTTP_without_loading_the_Kerberos_library()
    {
        await DomainCluster.BecomeAsync("anna");
        using var plain = await TestCluster.StartAsync(1, $"--identity-file={_cluster.Folder}/n3.yaml");
        var (node, endpoint) = (plain.Nodes[0], $"--endpoints={plain.Endpoints}");
        await KvCtl.RunAsync(endpoint, "user", "add", "root:pw");
        await KvCtl.RunAsync(endpoint, "auth", "enable");

        var asPassword =
            await KvCtl.TryAsync(endpoint, "--user=root", $"--password={NewHeader()}", "get", "a");
        Assert.Contains("needs TLS", asPassword.Error);
        foreach (var header in new[] { null, NewHeader() })
        {
            Assert.Contains("needs TLS", (await PostAsync(node.ClientUrl, header)).Text);
        }

        Assert.DoesNotContain("gssapi", await File.ReadAllTextAsync($"/proc/{node.Process!.Pid}/maps"));
    }

    [Fact]
    public async Task No_member_accepts_a_replayed_token_and_no_log_shows_it()
    {
        await DomainCluster.BecomeAsync("anna");
        var header = NewHeader();
        var (status, token) = await PostAsync(Url, header);
        Assert.Equal(HttpStatusCode.OK, status);

        foreach (var node in _cluster.Nodes)
        {
            // A member logs only a few refusals in each second, and earlier tests may have used those.
            await Eventually.Holds(
                async () =>
                {
                    var (_, refusal) = await PostAsync(_cluster.UrlOf(node), header);
                    Assert.Contains("has been used before", refusal);
                    return node.Process!.Log.Contains("has been used before");
                },
                "the member logs the replay");
        }

        // The second member has the same rules as the first one.
        Assert.Equal("", await _cluster.ErrorOfAsync(_cluster.Urls[1], token, "user list"));

        var logs = _cluster.Nodes.Select(node => node.Process!.Log)
            .Concat(Directory.GetFiles(_cluster.Folder, "*.audit").Select(File.ReadAllText));
        Assert.All(logs, log => Assert.DoesNotContain(header[^40..^4], log));
        Assert.All(logs, log => Assert.DoesNotContain(token.Split('+')[^2], log));
    }

    [Fact]
    public async Task A_token_cannot_be_changed_to_another_user()
    {
        await DomainCluster.BecomeAsync("web1");
        var (_, token) = await PostAsync(Url, NewHeader());
        var forged = token.Replace("deploy", "ops").Replace("Web-Servers", "Kv-Admins");
        Assert.Contains("permission denied", await _cluster.ErrorOfAsync(Url, token, "user list"));
        Assert.Contains("invalid auth token", await _cluster.ErrorOfAsync(Url, forged, "user list"));
    }

    [Fact]
    public async Task The_largest_ticket_fits_into_a_request_of_either_HTTP_version()
    {
        await DomainCluster.BecomeAsync("busy");
        foreach (var version in new[] { HttpVersion.Version11, HttpVersion.Version20 })
        {
            // Base64 ignores spaces.
            var header = NewHeader().Insert(20, new(' ', 64_000 - NewHeader().Length));
            Assert.Equal(
                HttpStatusCode.OK, (await PostAsync(Url, header, post => post.Version = version)).Status);
        }
    }

    [Fact]
    public async Task NTLM_is_refused_with_its_usual_causes()
    {
        var (status, text) = await PostAsync(Url, Ntlm);
        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Matches("NTLM.*IP address.*service name", text);
    }

    [Theory]
    [InlineData("Origin", "https://other.corp.example")]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    public async Task A_page_of_another_origin_is_refused_although_cors_allows_all(string name, string value)
    {
        await DomainCluster.BecomeAsync("anna");
        foreach (var header in new[] { null, NewHeader() })
        {
            var (status, _) = await PostAsync(Url, header, request => request.Headers.Add(name, value));
            Assert.Equal(HttpStatusCode.Forbidden, status);
        }
    }

    [Fact]
    public async Task A_login_ends_when_it_gets_the_root_role_or_loses_its_rule()
    {
        var node = _cluster.Nodes[2];
        var (url, rules) = (_cluster.UrlOf(node), _cluster.RulesOf(node));
        await DomainCluster.BecomeAsync("web1");
        var (_, token) = await PostAsync(url, NewHeader());

        await _cluster.AsRootAsync("user grant-role deploy root");
        await WhenAcceptedAsync(false);
        await _cluster.AsRootAsync("user revoke-role deploy root");
        await WhenAcceptedAsync(true);
        _cluster.WriteRules(node, Regex.Replace(rules, " *deploy:.*\n", ""));
        await WhenAcceptedAsync(false);
        _cluster.WriteRules(node, rules);
        await WhenAcceptedAsync(true);

        Task WhenAcceptedAsync(bool isAccepted) => Eventually.Holds(
            async () => await _cluster.ErrorOfAsync(url, token, "get app/a") is var error
                && (isAccepted ? error == "" : error.Contains("invalid auth token")),
            $"the token is {(isAccepted ? "accepted" : "refused")}");
    }

    [Fact]
    public async Task The_connection_and_the_locks_of_all_clients_name_the_principal()
    {
        await DomainCluster.BecomeAsync("web1");
        var access = new Faults.Access(_cluster.Urls, _cluster.AuthorityFile, Source: "kerberos");
        using var clients = new Faults.Drivers(null)
        {
            new Faults.LibraryDriver(access), new Faults.KvctlDriver(access), new Faults.ModuleDriver(access),
        };
        await clients.EachAsync(client => client.LockAsync($"app/held/{client.Name}"));

        var shown = await RunAsync(
            $"$c = Connect-KvCluster {Url} -CACertificateFile {_cluster.AuthorityFile} "
            + "-UseDefaultCredentials; "
            + "$users = ('library', 'kvctl', 'module' | ForEach-Object { Get-KvLock app/held/$_ }).User; "
            + "\"$($c.UserName) $($c.Principal) $users\"");
        Assert.Equal("deploy" + string.Concat(Enumerable.Repeat(" WEB1$@CORP.EXAMPLE", 4)), shown);
    }

    [Fact]
    public async Task Kvnode_check_reports_the_keytab_the_service_names_and_the_groups()
    {
        var node = _cluster.Nodes[0];
        using var other = TestCluster.PlanSecure(1);
        using var check = Command.Begin(
            Tools.KvNode, node.Environment, ["check", .. other.Nodes[0].Flags, .. _cluster.FlagsOf(node)]);
        var report = await check.StandardOutput.ReadToEndAsync();

        Assert.Contains("the keytab has keys for HTTP/kv1.corp.example@CORP.EXAMPLE", report);
        Assert.Contains("but not for HTTP/unregistered.corp.example.", report);
        Assert.Contains($@"the group CORP\Kv-Admins has the SID {DomainCluster.SidOf("Kv-Admins")}", report);
    }
}
