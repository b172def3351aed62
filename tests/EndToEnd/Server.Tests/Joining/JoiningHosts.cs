using System.Net;
using Harness;

namespace ServerTests.Joining;

/// <summary>Nodes with --join and one cluster key. Their names are in the order of their numbers.</summary>
internal sealed class JoiningHosts(int count) : IDisposable
{
    public const string Password = "correct horse";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-join-").FullName;
    private readonly int[][] _ports = [.. Enumerable.Range(0, count).Select(_ => Ports.Free(3))];
    private readonly List<ServerProcess> _processes = [];
    private readonly HttpClient _http = new();

    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>The flags that prevent elections and shorten waits.</summary>
    public string[] Tuning { get; set; } = [Elections.Rare, "--join-settle-time=1s", "--backup-upload-interval=1s"];

    public static async Task<JoiningHosts> CreateAsync(int count)
    {
        var hosts = new JoiningHosts(count);
        await Command.RunAsync(Tools.KvNode, "cluster-key", hosts.PathOf("kv.key"));
        return hosts;
    }

    public string PathOf(string name) => Path.Combine(_directory, name);

    public string List(params int[] hosts) => string.Join(',', hosts.Select(host => $"127.0.0.1:{_ports[host][0]}"));

    public string ClientUrl(int host) => $"https://127.0.0.1:{_ports[host][1]}";

    public string[] FlagsOf(int host, int[] join) =>
    [
        "--cluster-key-file", PathOf("kv.key"), "--join", List(join), "--host", List(host),
        "--data-dir", PathOf($"n{host}"), "--listen-client-urls", ClientUrl(host),
        "--listen-metrics-urls", $"http://127.0.0.1:{_ports[host][2]}", .. Tuning,
    ];

    public ServerProcess Start(int host, int[] join, params string[] more)
    {
        _processes.Add(ServerProcess.Start(Tools.KvNode, [.. FlagsOf(host, join), .. more], Environment));
        return _processes[^1];
    }

    public string[] InitArguments(params int[] hosts) => ["init", List(hosts), "--cluster-key-file", PathOf("kv.key"), "--bcrypt-cost=4"];

    /// <summary>Runs <c>kvnode init</c>, which must succeed, with the password in a file.</summary>
    public async Task<string> InitAsync(params int[] hosts)
    {
        await File.WriteAllTextAsync(PathOf("password"), Password + "\n");
        return await Command.RunAsync(Tools.KvNode, [.. InitArguments(hosts), "--password-file", PathOf("password")]);
    }

    public string[] CtlArguments(int host) => ["--endpoints", ClientUrl(host), "--cacert", PathOf("ca.crt")];

    public Task<string> AsRootAsync(int host, params string[] arguments) =>
        KvCtl.RunAsync([.. CtlArguments(host), "--user", $"root:{Password}", .. arguments]);

    public async Task<HttpStatusCode> ProbeAsync(int host, string path)
    {
        using var response = await _http.GetAsync(new Uri($"http://127.0.0.1:{_ports[host][2]}{path}"));
        return response.StatusCode;
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
