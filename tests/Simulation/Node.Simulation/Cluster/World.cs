using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Values;
using Kv.Node.Protocol;
using Kv.Node.Recording;
using Kv.Simulation.Checkers;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Microsoft.Extensions.Logging;

namespace Kv.Simulation.Cluster;

/// <summary>A cluster in one thread: the members, the links between them, and the calls to them. The Faults and
/// Workload folders contain the faults and the clients.</summary>
internal sealed class World
{
    private readonly List<SimMember> _members = [];
    private readonly Dictionary<Uri, SimMember> _byUrl = [];
    private readonly string? _recording;

    /// <param name="swarm">The options of the run.</param>
    /// <param name="linesMax">Number of trace lines to keep; 0 for none.</param>
    /// <param name="recording">A real directory in which every member writes a recording for <c>kvnode replay</c>; null
    /// for none. This does not affect the run.</param>
    public World(SwarmOptions swarm, int linesMax, string? recording = null)
    {
        (Swarm, Chance, _recording) = (swarm, new Chance(swarm.Seed), recording);
        Trace = new Trace(Events, linesMax);
        Links = new Links(swarm, Events, Chance.Fork());
        Observers = new Observers(this);
        Bucket = swarm.HasBackup ? new Bucket(this, Chance.Fork()) : null;
        Clients = new SimProcess(Events, Chance.Fork(), swarm, OnClientFailed);
        InitialMember[] cluster =
        [
            .. Enumerable.Range(1, swarm.Members).Select(number => new InitialMember($"m{number}", [SimMember.UrlOf(number)])),
        ];
        Hosts = [.. cluster.SelectMany(member => member.PeerUrls)];
        JoinFaults = swarm.Joins ? new JoinFaults(this) : null;
        foreach (var _ in cluster)
        {
            var member = AddMember(cluster, isJoining: false);
            if (swarm.EtcdMembers > 0)
            {
                member.BeginWithEtcd(swarm.EtcdRelease);
            }

            if (swarm is { Joins: true, AdoptsJoin: false })
            {
                member.UseJoin();
                RestartLater(member);
            }
            else
            {
                member.Start();
            }
        }
    }

    public SwarmOptions Swarm { get; }

    public Chance Chance { get; }

    public EventQueue Events { get; } = new();

    public Trace Trace { get; }

    public Links Links { get; }

    public Observers Observers { get; }

    /// <summary>The backup of the cluster; null for none.</summary>
    public Bucket? Bucket { get; }

    /// <summary>The first machines, which --join lists.</summary>
    public IReadOnlyList<Uri> Hosts { get; }

    /// <summary>Null in a run without joins.</summary>
    public JoinFaults? JoinFaults { get; }

    /// <summary>The process in which all clients run.</summary>
    public SimProcess Clients { get; }

    /// <summary>All members, including removed ones.</summary>
    public IReadOnlyList<SimMember> Members => _members;

    public IEnumerable<SimMember> Running => _members.Where(member => member.Process is not null);

    public IEnumerable<SimMember> Serving => _members.Where(member => member.Services is not null);

    public SimMember? Find(Uri url) => _byUrl.GetValueOrDefault(url);

    /// <summary>The files of a member's recording; null for none.</summary>
    public RecordingFiles? RecordingOf(SimMember member) => _recording is null
        ? null
        : new RecordingFiles(
            new PhysicalDisk(syncs: false), Path.Combine(_recording, member.Name, "member", "recorder"), new NodeOptions().RecorderBytes);

    /// <summary>Adds a member with an empty disk.</summary>
    public SimMember AddMember(IReadOnlyList<InitialMember> cluster, bool isJoining)
    {
        var member = new SimMember(this, _members.Count + 1, Chance.Fork(), cluster, isJoining);
        _members.Add(member);
        _byUrl[member.Url] = member;
        return member;
    }

    /// <summary>Calls a process and returns its response, as over one TCP connection. If the connection breaks, there
    /// is no response. Calls from clients fail unless the node is ready to serve them.</summary>
    /// <param name="from">The caller's number.</param>
    /// <param name="query">Runs in the called process.</param>
    /// <param name="answered">Receives the response.</param>
    public void Call<T>(
        int from, SimMember to, bool isClient, Func<NodeServices?, Task<T>> query, Action<Answer<T>> answered) =>
        Call(from, to, () => to.Engine is not null && (!isClient || to.Services is not null), query, answered);

    /// <param name="listens">Whether the port is open when the call arrives.</param>
    public void Call<T>(int from, SimMember to, Func<bool> listens, Func<NodeServices?, Task<T>> query, Action<Answer<T>> answered)
    {
        void Back(Answer<T> answer)
        {
            if (Links.ConnectionDelay(to.Number, from) is >= 0 and var delay)
            {
                Events.After(delay, () => answered(answer));
            }
        }

        if (Links.ConnectionDelay(from, to.Number) is not (>= 0 and var there))
        {
            return;
        }

        Events.After(there, () =>
        {
            if (!listens())
            {
                Back(new Answer<T>(AnswerKind.Refused));
                return;
            }

            to.Process!.Run(async () => Back(await AnswerAsync(to, query)));
        });
    }

    public ILogger LoggerOf(SimMember member) => new SimLogger(this, member);

    /// <summary>Called when a process cannot start: checks the reason and restarts it.</summary>
    public void OnStartFailed(SimMember member, Exception error, string reason)
    {
        Log(member, $"cannot start: {reason}");
        Observers.OnStartFailed(member, error);
        member.Kill(cutsPower: false);
        RestartLater(member);
    }

    /// <summary>Called when a process exits on its own, because its disk failed or because of a bug.</summary>
    public void OnFault(SimMember member, Exception fault)
    {
        Log(member, $"ends: {fault.Message}");
        if (fault is DamagedValueException && member.Disk.Misreads == 0)
        {
            Observers.Break(new Violation("values", $"{member.Name}: {fault.Message}"));
        }

        if (fault is Violation or not StorageException && !(fault is OptionsException or OutdatedDataException && member.HasLostData))
        {
            Observers.Break(fault as Violation ?? new Violation("exception", $"{member.Name}: {fault}"));
        }

        member.Kill(cutsPower: false);
        RestartLater(member);
    }

    public void RestartLater(SimMember member) =>
        Events.After(Chance.Between(VirtualTime.Millisecond, Links.IsHealed ? VirtualTime.Second : Swarm.RestartMax), member.Start);

    public void Log(SimMember member, string what)
    {
        if (Trace.IsKept)
        {
            Trace.Log(member.Name, what);
        }
    }

    private static async Task<Answer<T>> AnswerAsync<T>(SimMember to, Func<NodeServices?, Task<T>> query)
    {
        try
        {
            return new Answer<T>(AnswerKind.Value, await query(to.Services));
        }
        catch (Exception error) when (error is EtcdException or DamagedValueException or OperationCanceledException)
        {
            return new Answer<T>(AnswerKind.Error, default, error);
        }
    }

    private void OnClientFailed(Exception error) =>
        Observers.Break(error as Violation ?? new Violation("exception", $"client: {error}"));
}
