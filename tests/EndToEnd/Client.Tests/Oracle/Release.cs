using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Etcdserverpb;
using Google.Protobuf;

namespace Kv.Client.Tests.Oracle;

/// <summary>Runs scripts with the kvnode, kvctl and module of one release.</summary>
internal sealed class Release : IDisposable
{
    private static readonly ByteString AllKeys = ByteString.CopyFrom(0);

    /// <summary>Ids, times and revisions, which differ between any two runs.</summary>
    private static readonly Regex Varying =
        new("""\b[0-9a-f]{13,}\b|process=[^;]*; since=[^;]*|"revision":\d+""");

    private static readonly RecentSchedule Schedule = new();

    private readonly string _directory;
    private readonly SingleServer _server;
    private readonly Dictionary<string, string> _environment;
    private readonly Process _host;
    private readonly Task<string> _hostErrors;

    private Release(string programs, string directory, SingleServer server)
    {
        (_directory, _server) = (directory, server);
        _environment = new()
        {
            ["PATH"] = $"{programs}/kvnode:{Environment.GetEnvironmentVariable("PATH")}",
            ["KVNODE"] = $"{programs}/kvnode/kvnode",
            ["KV_CLUSTER_HOME"] = Path.Combine(directory, "clusters"),
            ["RECENT_SCHEDULE"] = Schedule.Cron,
            ["ETCDCTL_ENDPOINTS"] = server.Url,
            ["ETCDCTL_DIAL_TIMEOUT"] = "2m",
            ["ETCDCTL_COMMAND_TIMEOUT"] = "2m",
        };
        _host = Command.Begin(
            "dotnet", _environment,
            ["pwsh", "-NoProfile", "-File", $"{Script.Folder}/host.ps1", $"{programs}/Kv/Kv.psd1"]);
        _hostErrors = _host.StandardError.ReadToEndAsync();
    }

    /// <param name="programs">The folder that contains the folders kvnode and Kv.</param>
    public static async Task<Release> StartAsync(string programs)
    {
        Assert.True(
            File.Exists($"{programs}/kvnode/kvctl"),
            $"{programs} has no kvctl: run scripts/build.sh and scripts/dev/install.sh previous");
        var directory = Directory.CreateTempSubdirectory("kv-oracle-").FullName;
        var server = await SingleServer.StartAsync($"{programs}/kvnode/kvnode", $"{directory}/data");
        return new Release(programs, directory, server);
    }

    public async Task<Outcome> RunAsync(Script script)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_directory, $"{Guid.NewGuid()}")).FullName;
        await ClearAsync();
        // A request without code writes the fixture.
        await CallHostAsync(folder, code: null);
        var outcome = script.IsShell
            ? await RunShellAsync(folder, script.Code)
            : await CallHostAsync(folder, script.Code);
        return outcome with { State = await ReadStateAsync(folder) };
    }

    public void Dispose()
    {
        _host.Kill(entireProcessTree: true);
        _host.Dispose();
        _server.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task ClearAsync()
    {
        var client = _server.Client;
        foreach (var lease in (await client.Lease.LeaseLeasesAsync(new LeaseLeasesRequest())).Leases)
        {
            await client.Lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
        }

        await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = AllKeys, RangeEnd = AllKeys });
    }

    private async Task<Outcome> CallHostAsync(string folder, string? code)
    {
        await _host.StandardInput.WriteLineAsync(JsonSerializer.Serialize(new { folder, code }));
        var response = await _host.StandardOutput.ReadLineAsync().WaitAsync(Eventually.TimeLimit)
            ?? throw new InvalidOperationException($"PowerShell has exited: {await _hostErrors}");
        return JsonSerializer.Deserialize<Outcome>(response)!;
    }

    private async Task<Outcome> RunShellAsync(string folder, string code)
    {
        var result =
            await Command.TryAsync("bash", _environment, "-eo", "pipefail", "-c", $"cd '{folder}'\n{code}");
        return new Outcome(result.ExitCode == 0 ? null : result.Error, Errors: []);
    }

    private async Task<Dictionary<string, string>> ReadStateAsync(string folder)
    {
        Dictionary<string, string> state = [];
        var keys = await _server.Client.Kv.RangeAsync(new RangeRequest { Key = AllKeys, RangeEnd = AllKeys });
        foreach (var row in keys.Kvs)
        {
            var lifetime = row.Lease == 0 ? "permanent" : "expiring";
            var (key, value) = (row.Key.ToStringUtf8(), row.Value.ToStringUtf8());
            // Each release stores the runs of a task in its own format.
            if (!value.StartsWith("kv-task ", StringComparison.Ordinal))
            {
                Add(key, $"{lifetime}: {value}");
            }
            else if (key.EndsWith("/record", StringComparison.Ordinal))
            {
                Add(key, "a record");
            }
        }

        foreach (var path in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            // A plan names its cluster, and only the release that has saved a plan applies it.
            var content = path.EndsWith(".plan") ? "a plan" : await File.ReadAllTextAsync(path);
            Add($"./{Path.GetRelativePath(folder, path)}", content);
        }

        return state;

        void Add(string name, string content)
        {
            // Two claims on one lock get the same name.
            name = Varying.Replace(name, "ID");
            state[name] = state.GetValueOrDefault(name) + Varying.Replace(content, "ID");
        }
    }
}
