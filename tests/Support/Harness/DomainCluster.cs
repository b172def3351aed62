namespace Harness;

/// <summary>A cluster in the domain of tests/EndToEnd/Domain/run.sh. Members of the group Kv-Admins are the
/// user ops, who has the root role. Members of Web-Servers are the user deploy, who may write below
/// app/.</summary>
internal sealed class DomainCluster(int count, params string[] flags) : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.PlanSecure(count, flags);

    /// <summary>The folder with the keytabs.</summary>
    public static string Lab => Environment.GetEnvironmentVariable("KV_DOMAIN")
        ?? throw new InvalidOperationException("run this test with scripts/test.sh --domain");

    public static string TicketFile => $"{Lab}/tickets";

    /// <summary>The first member looks up names with Winbind, the second one with SSSD. The third member has
    /// not joined the domain, so its rules have SIDs.</summary>
    public Node[] Nodes => _cluster.Nodes;

    public string[] Urls => Array.ConvertAll(Nodes, UrlOf);

    public string Folder => _cluster.Directory;

    public string AuthorityFile => $"{Folder}/ca.crt";

    /// <summary>Replaces the tickets of this process and of the clients that it starts.</summary>
    /// <param name="keytab">The name of the account's keytab, without the extension.</param>
    /// <param name="lifetime">Gets only a ticket for the first member, with this lifetime. Samba issues no
    /// further tickets for a first ticket that ends within two minutes.</param>
    public static Task BecomeAsync(string keytab, string? lifetime = null)
    {
        var principal = keytab switch
        {
            "web1" => "WEB1$",
            "other-anna" => "anna@OTHER.EXAMPLE",
            _ => keytab,
        };
        string[] limit = lifetime is null ? [] : ["-l", lifetime, "-S", "HTTP/kv1.corp.example"];
        return Command.RunAsync(
            $"{Lab}/tool", ["kinit", .. limit, "-k", "-t", $"{Lab}/{keytab}.keytab", principal]);
    }

    public static string SidOf(string group) => File.ReadAllText($"{Lab}/{group}.sid");

    public string UrlOf(Node node) =>
        node.ClientUrl.Replace("127.0.0.1", $"kv{Array.IndexOf(Nodes, node) + 1}.corp.example");

    public string RulesOf(Node node)
    {
        var hasJoined = Array.IndexOf(Nodes, node) < 2;
        return $$"""
            kerberos:
              keytab: {{Lab}}/kv.keytab
              users:
                ops: {group: {{Group("Kv-Admins")}}, allow-root: true}
                deploy: {group: {{Group("Web-Servers")}}}
                reader: [{principal: ANNA@corp.example}, {principal: WEB1@CORP.EXAMPLE}]
                admin: {principal: anna@CORP.EXAMPLE}
            """;

        string Group(string name) => hasJoined ? $@"CORP\{name}" : SidOf(name);
    }

    public void WriteRules(Node node, string rules)
    {
        File.WriteAllText($"{Folder}/{node.Name}.new", rules);
        File.Move($"{Folder}/{node.Name}.new", $"{Folder}/{node.Name}.yaml", overwrite: true);
    }

    /// <summary>The flags that a member has in addition to its usual ones.</summary>
    public string[] FlagsOf(Node node) =>
    [
        $"--cluster-key-file={Folder}/kv.key", $"--identity-file={Folder}/{node.Name}.yaml",
        "--bcrypt-cost=4",
        $"--advertise-client-urls={UrlOf(node)},"
            + node.ClientUrl.Replace("127.0.0.1", "unregistered.corp.example"),
        $"--audit-log={Folder}/{node.Name}.audit",
    ];

    /// <param name="clockSkew">The seconds for which members accept an expired ticket or a late
    /// token.</param>
    public async Task StartAsync(int clockSkew = 300)
    {
        await Command.RunAsync(Tools.KvNode, "cluster-key", $"{Folder}/kv.key");
        await File.WriteAllTextAsync($"{Folder}/krb5.conf", $"[libdefaults]\nclockskew = {clockSkew}\n");
        foreach (var (node, library) in Nodes.Zip(["winbind", "sssd", "none"]))
        {
            WriteRules(node, RulesOf(node));
            node.Environment["LD_LIBRARY_PATH"] = $"{Lab}/lib/{library}";
            node.Environment["KRB5_CONFIG"] = $"{Folder}/krb5.conf";
        }

        await Task.WhenAll(Nodes.Select(StartAsync));
        await AsRootAsync("user add root:pw", "auth enable", "role add deploy");
        await AsRootAsync("role grant-permission deploy readwrite --prefix app/", "user add reader:pw");
        foreach (var (user, role) in new[] { ("ops", "root"), ("admin", "root"), ("deploy", "deploy") })
        {
            await AsRootAsync($"user add {user} --no-password", $"user grant-role {user} {role}");
        }

        foreach (var node in Nodes)
        {
            await Eventually.Holds(
                async () => (await GetAsync(node, "/metrics")).Contains("\nkv_identity_problems 0\n"),
                $"{node.Name} knows the SIDs of the groups");
        }
    }

    public Task StartAsync(Node node) => node.Start(FlagsOf(node)).WhenReadyAsync();

    /// <summary>Runs commands of kvctl, each until no election interrupts it.</summary>
    public async Task AsRootAsync(params string[] commands)
    {
        string[] login = [$"--endpoints={_cluster.Endpoints}", $"--cacert={AuthorityFile}", "--user=root:pw"];
        foreach (var command in commands)
        {
            await Eventually.Holds(
                async () => await KvCtl.TryAsync([.. login, .. command.Split(' ')]) is var result
                    && (result.ExitCode == 0 || result.Error.Contains("already exists")),
                $"kvctl {command} succeeds");
        }
    }

    /// <summary>Runs a command of kvctl with a token, and returns its error; empty after a success.</summary>
    public async Task<string> ErrorOfAsync(string url, string token, string command)
    {
        string[] login = [$"--endpoints={url}", $"--cacert={AuthorityFile}", $"--auth-jwt-token={token}"];
        var result = await KvCtl.TryAsync([.. login, .. command.Split(' ')]);
        return result.ExitCode == 0 ? "" : result.Error;
    }

    /// <summary>Returns a client that accepts the certificates of the members, and sends no ticket.</summary>
    public static HttpClient NewHttp() => new(new HttpClientHandler
    {
        ServerCertificateCustomValidationCallback =
            HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
    })
    {
        Timeout = Eventually.TimeLimit,
    };

    public void Dispose() => _cluster.Dispose();

    private static async Task<string> GetAsync(Node node, string path)
    {
        using var http = NewHttp();
        return await http.GetStringAsync(node.ClientUrl + path);
    }
}
