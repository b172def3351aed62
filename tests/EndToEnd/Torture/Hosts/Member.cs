using Harness;
using Torture.Workload;

namespace Torture.Hosts;

/// <summary>A kvnode or an etcd on its own host and disk, which is restarted many times. The system calls of a kvnode can be made
/// to fail.</summary>
internal sealed class Member : IDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(2);

    private const long DiskBytes = 1L << 30;

    /// <summary>Several file systems, because they behave differently when they are full.</summary>
    private static readonly string[] FileSystems = ["xfs", "btrfs", "ext4"];

    private readonly Node _node;
    private int _starts;

    private Member(Node node, int host, string log, SmallDisk disk, Interposer system)
    {
        (_node, Host, LogFile, Disk, System) = (node, host, log, disk, system);
        Client = new Client(ClientUrl, AuthorityFile is null ? null : TestCertificates.Trusting(AuthorityFile));
    }

    public int Host { get; }

    public string Name => _node.Name;

    public string ClientUrl => _node.ClientUrl;

    /// <summary>The authority of both ports; null without TLS.</summary>
    public string? AuthorityFile =>
        _node.Flags.SkipWhile(flag => flag != "--peer-trusted-ca-file").ElementAtOrDefault(1);

    public string PeerUrl => _node.PeerUrl;

    /// <summary>The kvnode for its next start.</summary>
    public string Program { get; set; } = Tools.KvNode;

    /// <summary>Flags that only this member has.</summary>
    public string[] OwnFlags { get; set; } = [];

    /// <summary>The value of --join for its next start.</summary>
    public string? JoinHosts { get; set; }

    /// <summary>Whether its processes run etcd from the next start on.</summary>
    public bool IsEtcd { get; set; }

    /// <summary>The log of its processes, which is written when they exit.</summary>
    public string LogFile { get; }

    public SmallDisk Disk { get; }

    public Interposer System { get; }

    public Client Client { get; }

    public Endpoint Endpoint => new(Name, Client);

    public ServerProcess? Process => _node.Process;

    /// <summary>True if the process has exited unexpectedly.</summary>
    public bool HasCrashed => Process is { HasExited: true };

    /// <summary>The start time of the current process.</summary>
    public DateTime Started { get; private set; }

    /// <summary>The last time at which it was suspended or not a member, by the clock of the workload. It may not know this
    /// immediately.</summary>
    public long ApartUntil { get; private set; }

    /// <summary>Creates a member without starting it.</summary>
    public static async Task<Member> MakeAsync(TestHosts hosts, int host, int voters, string directory, string library, string[] moreFlags)
    {
        var name = NameOf(host);
        var initial = Enumerable.Range(0, voters).Union([host])
            .Select(i => $"{NameOf(i)}={PeerUrlOf(i, moreFlags)}");
        string[] flags =
        [
            // Creates several snapshots per round, and members that need one.
            "--snapshot-count", "3000", "--experimental-snapshot-catchup-entries", "300", "--experimental-watch-progress-notify-interval", "1s",
            .. moreFlags,
        ];
        var node = new Node(
            name, Path.Combine(directory, name, "data"), ClientUrlOf(host, flags), PeerUrlOf(host, flags),
            string.Join(',', initial), flags)
        {
            Launcher = hosts.LauncherOf(host),
        };
        return new Member(
            node, host, Path.Combine(directory, $"{name}.log"),
            await SmallDisk.MountAsync(FileSystems[host % FileSystems.Length], Path.Combine(directory, name), DiskBytes),
            new Interposer(library, Path.Combine(directory, $"{name}.orders")));
    }

    /// <summary>Starts the process without waiting.</summary>
    /// <param name="joins">For a member without data, the members of the existing cluster.</param>
    public void Start(string? joins = null)
    {
        Started = DateTime.UtcNow;
        _node.Program = IsEtcd ? Tools.Etcd : Program;
        _node.Environment.Clear();
        // With the default sizes, this workload moves hardly any value to a file. So two of three processes use small ones.
        _node.Environment["KVNODE_SMALL_FILES"] = (Host + _starts++) % 3 == 0 ? "0" : "1";
        if (!IsEtcd)
        {
            foreach (var (name, value) in System.Environment)
            {
                _node.Environment[name] = value;
            }
        }

        string[] joining = [];
        if (JoinHosts is not null)
        {
            joining = ["--join", JoinHosts];
        }
        else if (joins is not null)
        {
            joining = ["--initial-cluster", joins, "--initial-cluster-state", "existing"];
        }

        _node.Start([.. OwnFlags, .. joining]);
    }

    /// <summary>Counts the lines with this text in the logs of all its processes.</summary>
    public int CountLogged(string text) => (File.Exists(LogFile) ? File.ReadLines(LogFile) : []).Concat(Process?.Log.Split('\n') ?? [])
        .Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Runs an action that isolates it from the other members.</summary>
    public async Task ApartAsync(Func<Task> doAsync)
    {
        ApartUntil = long.MaxValue;
        try
        {
            await doAsync();
        }
        finally
        {
            ApartUntil = WorkloadContext.Now;
        }
    }

    public void Kill() => End(process => process.Kill());

    /// <summary>Shuts the process down gracefully.</summary>
    /// <exception cref="TimeoutException">The process did not exit in time.</exception>
    public async Task StopAsync()
    {
        Process?.Terminate();
        if (!await Polling.UntilAsync(StopLimit, () => Task.FromResult(Process is not { HasExited: false })))
        {
            throw new TimeoutException($"{Name} did not exit within {StopLimit.TotalSeconds} s");
        }

        End(_ => { });
    }

    /// <summary>Deletes all its data.</summary>
    public void Wipe() => _node.Wipe();

    public void Dispose()
    {
        Kill();
        Client.Dispose();
        System.Dispose();
        Disk.Dispose();
    }

    private static string NameOf(int host) => $"n{host + 1}";

    private static string ClientUrlOf(int host, string[] flags) =>
        $"{(flags.Contains("--cert-file") ? "https" : "http")}://{TestHosts.AddressOf(host)}:2379";

    private static string PeerUrlOf(int host, string[] flags) =>
        $"{(flags.Contains("--peer-cert-file") ? "https" : "http")}://{TestHosts.AddressOf(host)}:2380";

    private void End(Action<ServerProcess> how)
    {
        if (Process is { } process)
        {
            how(process);
            File.AppendAllText(LogFile, $"--- process {process.Pid}, begun {Started:HH:mm:ss.fff}\n{process.Log}\n");
            _node.Dispose();
        }
    }
}
