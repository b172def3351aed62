namespace Harness;

/// <summary>A cluster with TLS, an identity file and its issuer. The user deploy may write the keys below app/, and preview may read them.</summary>
internal sealed class IdentityCluster : IDisposable
{
    private readonly TestCluster _cluster;
    private readonly string[] _flags;

    public IdentityCluster(int count = 1, params string[] flags)
    {
        _cluster = TestCluster.PlanSecure(count, flags);
        Issuer = new TestIssuer(Folder);
        _flags = [$"--cluster-key-file={Folder}/kv.key", $"--identity-file={RulesFile}", "--bcrypt-cost=4"];
        Write("identities.yaml", Issuer.Rules);
    }

    public TestIssuer Issuer { get; }

    public Node[] Nodes => _cluster.Nodes;

    public string Folder => _cluster.Directory;

    public string RulesFile => $"{Folder}/identities.yaml";

    public string AuthorityFile => $"{Folder}/ca.crt";

    public string ConnectionString => $"Endpoints={_cluster.Endpoints};CaFile={AuthorityFile};Timeout=120";

    /// <summary>The flags of kvctl and etcdctl, without a login.</summary>
    public string[] Flags => [$"--endpoints={_cluster.Endpoints}", $"--cacert={AuthorityFile}"];

    public async Task StartAsync(params string[] flags)
    {
        await Command.RunAsync(Tools.KvNode, "cluster-key", $"{Folder}/kv.key");
        await Task.WhenAll(Nodes.Select(node => StartAsync(node, flags)));
        await AsRootAsync("user add root:pw", "auth enable");
        foreach (var (user, access) in new[] { ("deploy", "readwrite"), ("preview", "read") })
        {
            await AsRootAsync($"user add {user} --no-password", $"role add {user}", $"role grant-permission {user} {access} --prefix app/", $"user grant-role {user} {user}");
        }
    }

    /// <summary>Starts a member, and waits until it has the keys of a working issuer.</summary>
    public async Task StartAsync(Node node, params string[] flags)
    {
        await node.Start([.. _flags, .. flags]).WhenReadyAsync();
        await node.Process!.WhenLoggedAsync(Issuer.Fault("/keys") is null ? "loaded the keys" : "loaded the identity rules");
    }

    /// <summary>Runs commands of kvctl, each until no election interrupts it.</summary>
    public async Task AsRootAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await Eventually.Holds(
                async () =>
                    await KvCtl.TryAsync([.. Flags, "--user=root:pw", .. command.Split(' ')]) is var result
                    && (result.ExitCode == 0 || result.Error.Contains("already exists") || result.Error.Contains("has been compacted")),
                $"kvctl {command} succeeds");
        }
    }

    /// <summary>Replaces a file atomically, and returns its path.</summary>
    public string Write(string name, string text)
    {
        File.WriteAllText($"{Folder}/{name}.new", text);
        File.Move($"{Folder}/{name}.new", $"{Folder}/{name}", overwrite: true);
        return $"{Folder}/{name}";
    }

    public void Dispose()
    {
        Issuer.Dispose();
        _cluster.Dispose();
    }
}
