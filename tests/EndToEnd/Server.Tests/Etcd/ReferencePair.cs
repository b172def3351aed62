using System.Diagnostics;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>A new kvnode and a new etcd from Debian. Both are empty at the start and receive the same commands, so that even
/// revisions must be equal. Ids, ports, sizes and times are replaced by placeholders.</summary>
public partial class ReferencePair : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-reference-").FullName;
    private readonly int[] _ports = Ports.Free(4);
    private ServerProcess? _kv;
    private ServerProcess? _etcd;
    private readonly string[] _extraFlags;

    public ReferencePair()
        : this([])
    {
    }

    /// <param name="extraFlags">Additional flags for both servers.</param>
    protected ReferencePair(params string[] extraFlags) => _extraFlags = extraFlags;

    public string KvUrl => $"http://127.0.0.1:{_ports[0]}";

    public string EtcdUrl => $"http://127.0.0.1:{_ports[2]}";

    public async ValueTask InitializeAsync()
    {
        _kv = ServerProcess.Start(Tools.KvNode, Flags("kv", _ports[0], _ports[1]));
        _etcd = ServerProcess.Start(Tools.Etcd, Flags("etcd", _ports[2], _ports[3]));
        await _kv.WhenReadyAsync();
        await _etcd.WhenReadyAsync();
    }

    public ValueTask DisposeAsync()
    {
        _kv?.Dispose();
        _etcd?.Dispose();
        Directory.Delete(_directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Runs an etcdctl command on both servers; output and exit code must be equal.</summary>
    internal async Task<string> SameWithInputAsync(string input, params string[] arguments)
    {
        var theirs = await EtcdCtl.TryWithInputAsync(EtcdUrl, input, arguments);
        var ours = await EtcdCtl.TryWithInputAsync(KvUrl, input, arguments);
        Assert.Equal(Neutral(theirs.Output), Neutral(ours.Output));
        Assert.Equal(Message(theirs.Error), Message(ours.Error));
        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        return ours.Output;
    }

    /// <summary>Runs an etcdctl command without input on both servers.</summary>
    internal Task<string> SameAsync(params string[] arguments) => SameWithInputAsync("", arguments);

    /// <summary>Starts a long-running etcdctl command on both servers, runs the same action on each, and compares the
    /// output.</summary>
    /// <param name="lines">The number of lines to read after the action.</param>
    /// <param name="act">The action. It receives the server's URL and the running command.</param>
    /// <param name="arguments">The command.</param>
    internal async Task<string[]> SameLinesAsync(
        int lines, Func<string, Process, Task<IEnumerable<string>>> act, params string[] arguments)
    {
        var theirs = await LinesAsync(EtcdUrl, lines, act, arguments);
        var ours = await LinesAsync(KvUrl, lines, act, arguments);
        Assert.Equal(theirs.Select(Neutral), ours.Select(Neutral));
        return ours;
    }

    private static async Task<string[]> LinesAsync(
        string url, int lines, Func<string, Process, Task<IEnumerable<string>>> act, string[] arguments)
    {
        using var process = EtcdCtl.Open(url, arguments);
        try
        {
            var seen = (await act(url, process)).ToList();
            for (var i = 0; i < lines; i++)
            {
                seen.Add(await EtcdCtl.LineAsync(process));
            }

            return [.. seen];
        }
        finally
        {
            process.Kill();
        }
    }

    private string[] Flags(string directory, int client, int peer) =>
    [
        "--name", "default", "--data-dir", Path.Combine(_directory, directory),
        "--listen-client-urls", $"http://127.0.0.1:{client}",
        "--advertise-client-urls", $"http://127.0.0.1:{client}",
        "--listen-peer-urls", $"http://127.0.0.1:{peer}",
        "--initial-advertise-peer-urls", $"http://127.0.0.1:{peer}",
        "--initial-cluster", $"default=http://127.0.0.1:{peer}",
        .. _extraFlags,
    ];

    internal string Neutral(string text)
    {
        text = Port().Replace(text, port => NameOfPort(port.Value));
        text = JsonId().Replace(text, "\"$1\":N");
        text = FieldsId().Replace(text, "\"$1\" : N");
        text = Size().Replace(text, "SIZE");
        text = Took().Replace(text, "took = TIME");
        text = HexId().Replace(text, "ID");
        text = Version().Replace(text, "VERSION");
        text = StatusNumbers().Replace(text, "| true | false | TERM | INDEX | APPLIED |");
        return Layout().Replace(text, m => m.Value[..1]);
    }

    private string NameOfPort(string port) => Array.FindIndex(_ports, known => $"{known}" == port) switch
    {
        0 or 2 => "CLIENT",
        1 or 3 => "PEER",
        _ => port,
    };

    /// <summary>Returns only the message of etcdctl's log lines, which also contain times and names of targets.</summary>
    private static string Message(string error) =>
        string.Join('\n', error.Split('\n').Where(line => line.StartsWith("Error", StringComparison.Ordinal)));

    /// <summary>A port follows a host. Other numbers, such as revisions, can have the same digits.</summary>
    [GeneratedRegex(@"(?<=(\.[0-9]+|localhost|\]):)[0-9]+")]
    private static partial Regex Port();

    [GeneratedRegex("\"(cluster_id|member_id|raft_term|raftTerm|raftIndex|raftAppliedIndex|leader|dbSize|dbSizeInUse|ID)\":[0-9]+")]
    private static partial Regex JsonId();

    [GeneratedRegex("\"(ClusterID|MemberID|RaftTerm)\" : [0-9]+")]
    private static partial Regex FieldsId();

    [GeneratedRegex(@"\b[0-9.]+ [kM]?B\b")]
    private static partial Regex Size();

    [GeneratedRegex("took = [0-9.]+(µs|ms|s)")]
    private static partial Regex Took();

    [GeneratedRegex(@"\b[0-9a-f]{11,16}\b")]
    private static partial Regex HexId();

    [GeneratedRegex(@"\b3\.[0-9]+\.[0-9]+\b")]
    private static partial Regex Version();

    [GeneratedRegex(@"\|\s+true \|\s+false \|\s+\d+ \|\s+\d+ \|\s+\d+ \|")]
    private static partial Regex StatusNumbers();

    [GeneratedRegex(@" {2,}|-{2,}")]
    private static partial Regex Layout();
}
