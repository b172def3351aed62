using System.Net;
using Harness;

namespace Bench.Servers;

/// <summary>A cluster of one program on loopback, with default settings except for addresses and directories. Call <see
/// cref="Start"/> to start it.</summary>
internal sealed class Cluster : IDisposable
{
    private readonly CancellationTokenSource _end = new();

    public Cluster(string program, string folder, int count, Login login, params string[] more)
    {
        (Program, Folder, Login) = (program, folder, login);
        Directory.CreateDirectory(folder);
        Security = login == Login.None ? null : new Security(program, folder, login);
        var scheme = Security is null ? "http" : "https";
        var ports = Ports.Free(2 * count);
        var peers = string.Join(',', Enumerable.Range(0, count).Select(i => $"m{i}={scheme}://127.0.0.1:{ports[2 * i + 1]}"));
        Members =
        [
            .. Enumerable.Range(0, count).Select(i =>
            {
                var (client, peer) = ($"{scheme}://127.0.0.1:{ports[2 * i]}", $"{scheme}://127.0.0.1:{ports[2 * i + 1]}");
                var data = Path.Combine(folder, $"m{i}");
                return new Server(program, data, Security?.AddressOf(ports[2 * i]) ?? new IPEndPoint(IPAddress.Loopback, ports[2 * i]),
                [
                    "--name", $"m{i}", "--data-dir", data, "--log-level", "warn",
                    "--listen-client-urls", client, "--advertise-client-urls", client,
                    "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                    "--initial-cluster", peers, .. Security?.ServerFlags ?? [], .. more,
                ]);
            }),
        ];
    }

    public string Program { get; }

    public string Folder { get; }

    public Login Login { get; }

    public Security? Security { get; }

    /// <summary>Fires when the cluster is stopped for good.</summary>
    public CancellationToken Ended => _end.Token;

    public IReadOnlyList<Server> Members { get; }

    /// <summary>The CPU time of all members so far.</summary>
    public TimeSpan CpuTime => Members.Aggregate(TimeSpan.Zero, (sum, member) => sum + member.CpuTime);

    /// <summary>The CPU time of all members until they were ready.</summary>
    public TimeSpan CpuTimeOfStart { get; private set; }

    public long WrittenBytes => Members.Sum(member => member.WrittenBytes);

    /// <summary>The mean resident memory of the members.</summary>
    public double MegabytesEach => Members.Average(member => member.ResidentBytes) / 1e6;

    /// <summary>The mean private memory of the members.</summary>
    public double PrivateMegabytesEach => Members.Average(member => member.PrivateBytes) / 1e6;

    /// <summary>Starts all members and waits until they are ready.</summary>
    public void Start()
    {
        foreach (var member in Members)
        {
            member.Start();
        }

        WaitUntilReady();
        CpuTimeOfStart = CpuTime;
        Security?.EnableLogins(Members);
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
