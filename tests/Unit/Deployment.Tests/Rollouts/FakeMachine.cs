using System.Collections;
using System.Text.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using PSModule.Tests.Hosting;

namespace Deployment.Tests.Rollouts;

/// <summary>A machine with a member. It answers the steps of a session, and serves the member's client port
/// on the loopback interface.</summary>
internal sealed class FakeMachine : IMachineSession, IAsyncDisposable
{
    private readonly FakeCluster _cluster;
    private readonly FakeGateway _gateway;

    public FakeMachine(FakeCluster cluster, string name)
    {
        (_cluster, Name) = (cluster, name);
        _gateway = new(Serve);
        Address = $"127.0.0.1:{new Uri(Url).Port + 1}";
        Settings = SettingsText.OfCluster(cluster.Name).With("host", Address)
            .With("advertise-client-urls", Url);
    }

    public string Name { get; }

    public string Address { get; }

    public string Url => _gateway.Url;

    public SettingsText Settings { get; set; }

    public bool IsReady { get; set; } = true;

    public int ClusterId { get; set; } = 1;

    public byte[] Key { get; private set; } = FakeKeys.First;

    /// <summary>The key that the member's metrics show. The member loads a new key during a pause.</summary>
    public byte[] LoadedKey { get; set; } = FakeKeys.First;

    public bool IsRotating { get; private set; }

    public string[] RecordedMembers { get; private set; } = [];

    /// <summary>Replaces the results of steps, by their names. A function gets the step's
    /// arguments.</summary>
    public Dictionary<string, Func<Hashtable, object>> Steps { get; } = [];

    public ValueTask DisposeAsync() => _gateway.DisposeAsync();

    public Task<StepResult> RunAsync(string step, object? with = null)
    {
        var arguments = MachineSession.TableOf(with ?? new { });
        _cluster.Events.Enqueue($"{step} {Name}");
        try
        {
            var result = Steps.TryGetValue(step, out var run) ? run(arguments) : Run(step, arguments);
            return Task.FromResult(new StepResult(result as Hashtable ?? MachineSession.TableOf(result)));
        }
        catch (KvException failure)
        {
            return Task.FromException<StepResult>(failure);
        }
    }

    private object Run(string step, Hashtable with)
    {
        switch (step)
        {
            case "Open" or "ReadSettings":
                return new { Settings = Settings.ToBytes(), Folder = "/etc/kvnode" };
            case "Inspect" or "Status":
                return Inspect();
            case "Issue":
                return FakeKeys.Login(Key);
            case "NextKey":
                return new { Key = FakeKeys.After((string)with["Command"]!) };
            case "EndUpdate":
                return new { Outcome = "Ready" };
            case "SetAside" or "Salvage":
                return new { Folder = "/data/" + with["Name"] };
            case "ListLeftovers" or "ListOldData":
                return new { Paths = Array.Empty<string>(), BackupKeys = Array.Empty<string>() };
            case "WriteSettings":
                Settings = SettingsText.FromBytes((byte[])with["Settings"]!);
                break;
            case "Record":
                RecordedMembers = (string[])with["Members"]!;
                break;
            case "SetKey":
                (Key, IsRotating) = ((byte[])with["Key"]!, true);
                break;
            case "EndRotation":
                IsRotating = false;
                break;
            case "BeginUpdate" or "Uninstall" or "RemoveSettings" or "RemoveData":
                break;
            default:
                throw new NotSupportedException($"The fake machine has no step {step}.");
        }

        return new { };
    }

    private object Inspect() => new
    {
        Service = "Running",
        ClusterId = $"{ClusterId:x}",
        _cluster.System,
        Runtimes = Array.Empty<string>(),
        Files = new Hashtable(),
        IdentityFiles = new Hashtable(),
        Version = $"{Given.Release}",
        Package = $"{Given.Release}",
        IsEdited = false,
        Key,
        IsRotating,
        Members = RecordedMembers,
        DataDirectory = "/data",
        LogDirectory = "/log",
        HasData = true,
        DataBytes = 0L,
        DataSpace = 1L << 40,
        ProgramSpace = 1L << 40,
        MountPoints = Array.Empty<string>(),
    };

    private FakeReply Serve(FakeRequest request)
    {
        var header = new { cluster_id = $"{ClusterId}", member_id = "1", revision = "5", raft_term = "2" };
        if (request.Path.StartsWith("/v3/", StringComparison.Ordinal))
        {
            _cluster.Events.Enqueue(request.Path);
        }

        if (_cluster.Intercept(request) is { } reply)
        {
            return reply;
        }

        switch (request.Path)
        {
            case "/readyz":
                return IsReady ? FakeReply.Json("ok") : new() { Status = 503, Body = "no leader" };
            case "/metrics":
                var isLeader = Name == FakeCluster.Leader ? 1 : 0;
                return FakeReply.Json($"\netcd_server_is_leader {isLeader}\n{FakeKeys.Metrics(LoadedKey)}");
            case "/v3/cluster/member/list":
                var members = _cluster.Members.Select(m => new
                {
                    ID = $"{(int)m.Name[0]}",
                    name = m.Name,
                    peerURLs = new[] { "https://" + m.Address },
                    clientURLs = new[] { m.Url },
                });
                return Json(new { header, members });
            case "/v3/cluster/member/remove":
                var id = JsonElement.Parse(request.Body).GetProperty("ID").ToString();
                _cluster.Members.RemoveAll(m => $"{(int)m.Name[0]}" == id);
                return Json(new { header });
            case "/v3/lease/grant":
                return Json(new { header, ID = "1", TTL = "86400" });
            default:
                return Json(new { header });
        }

        static FakeReply Json(object body) => FakeReply.Json(JsonSerializer.Serialize(body));
    }
}
