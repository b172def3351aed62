using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Leases;

/// <summary>Complete engines in this process, connected by an in-memory network. The test controls their common clock.</summary>
internal sealed class EngineCluster : IAsyncDisposable
{
    /// <summary>How long real threads may take to complete pending work.</summary>
    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private readonly DirectoryInfo _directory = System.IO.Directory.CreateTempSubdirectory("kv-engines-");
    private readonly NodeOptions[] _options;
    private readonly TimeSpan _step;

    public EngineCluster(int count, Func<NodeOptions, NodeOptions>? adjust = null)
    {
        // A single engine does not depend on responses, so steps may be long.
        _step = count == 1 ? TimeSpan.FromSeconds(1) : TimeSpan.FromMilliseconds(100);
        var members = Enumerable.Range(1, count)
            .Select(i => new InitialMember($"n{i}", [new Uri($"http://127.0.0.1:{i}")]))
            .ToArray();
        _options =
        [
            .. members.Select(member => (adjust ?? (o => o))(new NodeOptions
            {
                Name = member.Name,
                DataDir = Path.Combine(_directory.FullName, member.Name),
                InitialAdvertisePeerUrls = member.PeerUrls,
                InitialCluster = members,
            })),
        ];
        Threads = Array.ConvertAll(members, _ => new EngineThreads());
        Engines = new NodeEngine?[count];
        for (var i = 0; i < count; i++)
        {
            Start(i);
        }
    }

    public ManualClock Clock { get; } = new();

    public EngineThreads[] Threads { get; }

    /// <summary>The directory with the members' data directories, which have the members' names.</summary>
    public string Directory => _directory.FullName;

    /// <summary>The engines; null for one that is down.</summary>
    public NodeEngine?[] Engines { get; }

    /// <summary>Messages that are delayed until they are delivered by <see cref="Deliver"/>; null if no message is
    /// delayed.</summary>
    public ConcurrentQueue<Message>? HeldUp { get; set; }

    /// <summary>Disconnected members, which neither send nor receive messages.</summary>
    public HashSet<ulong> Cut { get; } = [];

    public void Start(int i)
    {
        var host = HostServices.OfProcess with { Clock = Clock, Threads = Threads[i] };
        var storage = Task.Run(() => NodeStorage.OpenAsync(
            _options[i], new NoClusters(), new PhysicalDisk(), host, NullLogger.Instance, CancellationToken.None)).GetAwaiter().GetResult();
        Engines[i] = new NodeEngine(
            _options[i], storage, new Network(this), new PeerRequests(this), new NodeMetrics(), host, NullLogger.Instance);
        Engines[i]!.Start();
    }

    public async Task StopAsync(int i)
    {
        await Engines[i]!.DisposeAsync();
        Engines[i] = null;
    }

    /// <summary>Lets time pass until there is a leader that a quorum follows, and returns it.</summary>
    public async Task<NodeEngine> LeaderAsync()
    {
        NodeEngine? leader = null;
        await PassUntilAsync(() =>
        {
            leader = Array.Find(
                Engines, engine => engine is not null && engine.Leadership.Leader == engine.Context.MemberId && !Cut.Contains(engine.Context.MemberId));
            return leader is not null && leader.Store.State.AppliedTerm == leader.Leadership.Term;
        });

        // A start does the same. Otherwise the timer would add this entry to the log in the middle of a test.
        if (Engines.Length == 1)
        {
            await leader!.Releases.TryRecordAsync(default).WaitAsync(TimeLimit);
        }

        return leader!;
    }

    public int IndexOf(NodeEngine engine) => Array.IndexOf(Engines, engine);

    /// <summary>Lets time pass in steps, and waits for the engines after each.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += _step)
        {
            Clock.Advance(time - passed < _step ? time - passed : _step);
            await SettleAsync();
        }
    }

    /// <summary>Lets time pass until the condition holds.</summary>
    public async Task PassUntilAsync(Func<bool> condition)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        while (!condition())
        {
            timeLimit.Token.ThrowIfCancellationRequested();
            Clock.Advance(_step);
            await SettleAsync();
        }
    }

    /// <summary>Delivers a message.</summary>
    public void Deliver(Message message)
    {
        var target = Array.Find(Engines, engine => engine?.Context.MemberId == message.To)?.PeerHandler;
        target?.Received(message);
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(Threads, threads => threads.ResumeLog());
        foreach (var engine in Engines)
        {
            if (engine is not null)
            {
                await engine.DisposeAsync();
            }
        }

        _directory.Delete(recursive: true);
    }

    /// <summary>Waits until the real threads have completed the work of the last step, including the responses of a quorum to the
    /// leader, so that no leader is deposed because this machine is busy.</summary>
    private async Task SettleAsync()
    {
        var leader = Array.Find(
            Engines, engine => engine is not null && engine.Leadership.Leader == engine.Context.MemberId && !Cut.Contains(engine.Context.MemberId));
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        do
        {
            await Task.Delay(1, timeLimit.Token);
        }
        while (!Threads.All(threads => threads.IsIdle));

        if (leader is not null)
        {
            // A leader that is about to become a follower may wait for the next tick.
            Task read = leader.Store.ReadAsync(default).AsTask();
            await read.WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed class Network(EngineCluster cluster) : IPeerNetwork, ISnapshotSender
    {
        public void Start(IPeerHandler handler)
        {
            // Engines find receivers by id.
        }

        public void Send(Message message)
        {
            if (!cluster.Cut.Contains(message.From) && !cluster.Cut.Contains(message.To))
            {
                if (cluster.HeldUp is { } heldUp)
                {
                    heldUp.Enqueue(message);
                    return;
                }

                cluster.Deliver(message);
            }
        }

        public void SetPeers(IReadOnlyList<PeerAddress> peers)
        {
            // All engines are found by id.
        }

        public TimeSpan? ConnectedFor(ulong peerId) => cluster.Cut.Contains(peerId) ? null : TimeSpan.MaxValue;

        public bool? IsOfEtcd(ulong peerId) => false;

        public string? EtcdReleaseOf(ulong peerId) => null;

        public ulong? ClockOf(ulong peerId) => (ulong)cluster.Clock.GetElapsedTime(0).TotalMilliseconds;

        public (long Earliest, long Latest)? TimeOfDayOf(ulong peerId)
        {
            var now = cluster.Clock.GetUtcNow().ToUnixTimeMilliseconds();
            return cluster.Cut.Contains(peerId) ? null : (now, now);
        }

        public ISnapshotSender Snapshots => this;

        public Task<bool> SendAsync(Message installSnapshot, StoreState state, ValueReader values, CancellationToken token) =>
            Task.FromResult(false);
    }
}

/// <summary>Requests to disconnected members are never answered.</summary>
internal sealed class PeerRequests(EngineCluster cluster) : IPeerRequests
{
    public async Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(
        PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class
    {
        // Rosters travel in headers, which this transport does not have.
        if (ReferenceEquals(request, PeerCatalog.Roster))
        {
            return new(PeerOutcome.Unsupported);
        }

        if (cluster.Cut.Contains(peer.Id))
        {
            await Task.Delay(Timeout.Infinite, token);
        }

        try
        {
            return Array.Find(cluster.Engines, engine => engine?.Context.MemberId == peer.Id) is { } engine
                ? PeerReply<TAnswer>.Of(await request.HandleAsync(engine, query, token))
                : new(PeerOutcome.Unreachable);
        }
        catch (EtcdException error)
        {
            return new(PeerOutcome.Failed, Reason: error.Message);
        }
    }
}

/// <summary>Helpers for calls to an engine.</summary>
internal static class EngineCalls
{
    public static async Task GrantAsync(this NodeEngine engine, long id, long ttl) =>
        Assert.Equal(StoreError.None, (await engine.Store.ProposeOwnAsync(Command.NewLeaseGrant(id, ttl), default)).Error);

    public static async Task PutAsync(this NodeEngine engine, string key, long lease = 0) =>
        Assert.Equal(StoreError.None, (await engine.Store.ProposeOwnAsync(
            Command.NewPut(new PutRequest(System.Text.Encoding.UTF8.GetBytes(key), new byte[1], lease)), default)).Error);

    /// <summary>The remaining seconds according to this leader.</summary>
    public static async Task<long> LeftAsync(this NodeEngine engine, long id) =>
        (await engine.Leases.TimeToLiveHereAsync(id, default))?.Remaining
            ?? throw new InvalidOperationException("this member is not the leader");

    public static async Task<long> RenewAsync(this NodeEngine engine, long id) =>
        (await engine.Leases.RenewHereAsync([id], default))?[0]
            ?? throw new InvalidOperationException("this member is not the leader");
}
