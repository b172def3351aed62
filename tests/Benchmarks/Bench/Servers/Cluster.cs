using System.Net;
using Harness;

namespace Bench.Servers;

/// <summary>A cluster of one program on loopback, with default settings except for addresses and directories. Call <see
/// cref="Start"/> to start it.</summary>
internal sealed class Cluster : IDisposable
{
    private readonly CancellationTokenSource _end = new();

    public Cluster(string program, string folder, int count, params string[] more)
    {
        Folder = folder;
        Directory.CreateDirectory(folder);
        var ports = Ports.Free(2 * count);
        var peers = string.Join(',', Enumerable.Range(0, count).Select(i => $"m{i}=http://127.0.0.1:{ports[2 * i + 1]}"));
        Members =
        [
            .. Enumerable.Range(0, count).Select(i =>
            {
                var (client, peer) = ($"http://127.0.0.1:{ports[2 * i]}", $"http://127.0.0.1:{ports[2 * i + 1]}");
                var data = Path.Combine(folder, $"m{i}");
                return new Server(program, data, new IPEndPoint(IPAddress.Loopback, ports[2 * i]),
                [
                    "--name", $"m{i}", "--data-dir", data, "--log-level", "warn",
                    "--listen-client-urls", client, "--advertise-client-urls", client,
                    "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                    "--initial-cluster", peers, .. more,
                ]);
            }),
        ];
    }

    public string Folder { get; }

    /// <summary>Fires when the cluster is stopped for good.</summary>
    public CancellationToken Ended => _end.Token;

    public IReadOnlyList<Server> Members { get; }

    /// <summary>The CPU time of all members so far.</summary>
    public TimeSpan CpuTime => Members.Aggregate(TimeSpan.Zero, (sum, member) => sum + member.CpuTime);

    /// <summary>Starts all members and waits until they are ready.</summary>
    public void Start()
    {
        foreach (var member in Members)
        {
            member.Start();
        }

        WaitUntilReady();
    }

    public void WaitUntilReady()
    {
        foreach (var member in Members)
        {
            member.WaitUntilReady();
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        foreach (var member in Members)
        {
            member.Dispose();
        }
    }
}
