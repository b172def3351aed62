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
        var nodes = Node.PlanCluster(
            count, folder, Security is null ? "http" : "https",
            ["--log-level", "warn", .. Security?.ServerFlags ?? [], .. more]);
        Members = Array.ConvertAll(nodes, node =>
        {
            node.Program = program;
            var port = new Uri(node.ClientUrl).Port;
            return new Server(node, Security?.AddressOf(port) ?? new IPEndPoint(IPAddress.Loopback, port));
        });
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

    public long WrittenBytes => Members.Sum(member => member.Process.WrittenBytes);

    /// <summary>The mean resident memory of the members.</summary>
    public double MegabytesEach => Members.Average(member => member.Process.ResidentBytes) / 1e6;

    /// <summary>The mean private memory of the members.</summary>
    public double PrivateMegabytesEach => Members.Average(member => member.Process.PrivateBytes) / 1e6;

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
