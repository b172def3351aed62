using System.Text.Json;

namespace Harness;

/// <summary>A kvnode or etcd with its own directory and ports, which can be killed and restarted.</summary>
internal sealed class Node : IDisposable
{
    private readonly string[] _flags;

    public Node(
        string name, string directory, string scheme, int clientPort, int peerPort, string initialCluster,
        params string[] flags)
        : this(
            name, Path.Combine(directory, name), $"{scheme}://127.0.0.1:{clientPort}",
            $"{scheme}://127.0.0.1:{peerPort}", initialCluster, flags)
    {
    }

    public Node(
        string name, string dataDirectory, string clientUrl, string peerUrl, string initialCluster,
        string[] flags)
    {
        (Name, DataDirectory, ClientUrl, PeerUrl) = (name, dataDirectory, clientUrl, peerUrl);
        _flags =
        [
            "--name", name, "--data-dir", DataDirectory,
            "--listen-client-urls", ClientUrl, "--advertise-client-urls", ClientUrl,
            "--listen-peer-urls", PeerUrl, "--initial-advertise-peer-urls", PeerUrl,
            "--initial-cluster", initialCluster, .. flags,
        ];
    }

    /// <summary>The flags for every start.</summary>
    public IReadOnlyList<string> Flags => _flags;

    public string Name { get; }

    public string DataDirectory { get; }

    public string ClientUrl { get; }

    public string PeerUrl { get; }

    /// <summary>The path of the program; null for kvnode.</summary>
    public string? Program { get; set; }

    /// <summary>A command that starts the program in a special environment, such as <c>prlimit --nofile=400</c>.</summary>
    public IReadOnlyList<string> Launcher { get; set; } = [];

    public ServerProcess? Process { get; private set; }

    /// <summary>Additional environment variables.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>Creates the members of a new cluster on loopback, without starting them.</summary>
    public static Node[] PlanCluster(int count, string directory, string scheme, string[] flags)
    {
        var ports = Ports.Free(count * 2);
        var names = Enumerable.Range(1, count).Select(number => $"n{number}").ToList();
        var initial =
            string.Join(',', names.Select((name, i) => $"{name}={scheme}://127.0.0.1:{ports[count + i]}"));
        return
        [
            .. names.Select(
                (name, i) => new Node(name, directory, scheme, ports[i], ports[count + i], initial, flags)),
        ];
    }

    /// <summary>Starts the node without waiting.</summary>
    /// <param name="more">Additional flags for this start only.</param>
    public ServerProcess Start(params string[] more)
    {
        Process?.Dispose();
        string[] command = [.. Launcher, Program ?? Tools.KvNode, .. _flags, .. more];
        if (command.Contains("--backup-to") && Program is null)
        {
            command = [.. command, "--backup-upload-interval=1s", "--backup-takeover-timeout=8s"];
        }

        Process = ServerProcess.Start(command[0], command[1..], Environment);
        return Process;
    }

    /// <summary>Requests the hash of the node's keys at a revision from its peer port, the only one where learners provide
    /// it.</summary>
    /// <returns>Null if the node has not reached this revision.</returns>
    public async Task<(uint Hash, long Compacted)?> PeerHashAsync(HttpClient http, long revision)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{PeerUrl}/members/hashkv")
        {
            Content = new StringContent($$"""{"revision":{{revision}}}"""),
        };
        using var response = await http.SendAsync(request);
        if (!response.IsSuccessStatusCode)
        {
            return null;
        }

        using var answer = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        var compacted = answer.RootElement.TryGetProperty("compact_revision", out var number) ? number.GetInt64() : 0;
        return (answer.RootElement.GetProperty("hash").GetUInt32(), compacted);
    }

    /// <summary>Deletes all its data.</summary>
    public void Wipe() => Directory.Delete(DataDirectory, recursive: true);

    public void Kill() => Process?.Kill();

    /// <summary>Kills its process. It can be started again.</summary>
    public void Dispose()
    {
        Process?.Dispose();
        Process = null;
    }
}
