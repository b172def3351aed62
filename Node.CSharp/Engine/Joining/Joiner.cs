using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Joining;

/// <summary>A node with --join and without data. It waits until a leader admits it, or <c>kvnode init</c> makes it the first member.</summary>
internal sealed class Joiner(NodeOptions options, IPeerRequests peers, HostServices host, ILogger logger)
{
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>An ordinary election takes fewer retries, and is no reason to suggest a recovery.</summary>
    private const int ElectionRounds = 5;

    /// <summary>Prevents the node from both joining a cluster and creating one.</summary>
    private readonly AsyncMutex _mutex = new();

    private readonly WaitLog _log = new(host.Clock, logger.WaitingToJoin);
    private readonly string[] _urls = UrlList.Canonical([.. options.InitialAdvertisePeerUrls.Select(url => url.OriginalString)])!;
    private volatile bool _isWaiting;
    private volatile string _obstacle = "";
    private ulong _nonce;
    private long _roundsWithoutLeader;
    private MemberOrigin? _origin;

    /// <summary>Reads saved data as the state of a new cluster. Throws an <see cref="OptionsException"/> if that fails.</summary>
    public Func<RestoreSource, ClusterIdentity, Task<MemberOrigin>> Restore { get; init; } =
        static (_, _) => throw new OptionsException("this node cannot restore data");

    /// <summary>Called with the cluster's id before each request to join it. Throws to end the wait.</summary>
    public Action<ulong>? BeforeJoining { get; init; }

    /// <summary>True while the node is known to have no data, and is not about to get any.</summary>
    public bool IsWaiting => _isWaiting;

    /// <summary>Waits without a time limit. The data directory must be locked and empty.</summary>
    /// <exception cref="OptionsException">The hosts belong to different clusters.</exception>
    public async Task<MemberOrigin> WaitAsync(IDisk disk, CancellationToken token)
    {
        _nonce = NewId();
        _isWaiting = true;
        while (true)
        {
            await _mutex.TakeAsync(token);
            try
            {
                if ((_origin ??= await TryJoinAsync(disk, token)) is { } origin)
                {
                    _isWaiting = false;
                    return origin;
                }
            }
            finally
            {
                _mutex.Release();
            }

            await Task.Delay(RetryInterval, host.Clock, token);
        }
    }

    /// <summary>Requests the status of the hosts, and throws if the node must not join them.</summary>
    public async Task<HostReplies> SurveyAsync(CancellationToken token)
    {
        var hosts = await HostReplies.CollectAsync(options.Join, peers, token);
        var (action, found) = HostSurvey.Seek(hosts.Answers);
        if (action == SeekAction.Stop)
        {
            throw hosts.DifferentClusters();
        }

        if (action != SeekAction.WaitForCluster)
        {
            BeforeJoining?.Invoke(found.ClusterId);
        }

        return hosts;
    }

    /// <inheritdoc cref="PeerRequest.HandleAsync"/>
    public async Task<object?> HandleAsync(PeerRequest request, object query, CancellationToken token) =>
        !_isWaiting ? null
        : request == PeerCatalog.HostStatus ? new HostStatus(options.Name, Volatile.Read(ref _nonce), null, _obstacle)
        : query is InitRequest init ? await InitAsync(init, token)
        : null;

    /// <summary>Root is in the first snapshot, so no crash can leave a cluster without authentication.</summary>
    private static MemberOrigin NewCluster(ClusterIdentity cluster, string passwordHash)
    {
        var state = new StateImport();
        if (passwordHash.Length > 0)
        {
            state.AddRole(new Role(Names.RootRole, []));
            state.AddUser(new User(Names.RootUser, passwordHash, [Names.RootRole]));
            state.EnableAuth();
        }

        return new(cluster.MemberId, state.Complete(cluster.ClusterId, [.. cluster.Members], [], index: 0, term: 0));
    }

    private async Task<MemberOrigin?> TryJoinAsync(IDisk disk, CancellationToken token)
    {
        var hosts = await SurveyAsync(token);
        var (action, found) = HostSurvey.Seek(hosts.Answers);
        _roundsWithoutLeader = action == SeekAction.WaitForLeader ? _roundsWithoutLeader + 1 : 0;
        switch (action)
        {
            case SeekAction.WaitForCluster:
                Report(JoinTexts.NoCluster, hosts);
                _obstacle = "";
                return null;
            case SeekAction.WaitForLeader:
                Report(_obstacle = $"cluster {found.ClusterId:x} has no leader{(_roundsWithoutLeader > ElectionRounds ? JoinTexts.QuorumAdvice : "")}", hosts);
                return null;
        }

        var learner = new Markers(disk, options).Learner;
        var staysLearner = learner.Exists;
        if (staysLearner)
        {
            learner.Sync();
        }

        var query = new JoinQuery(found.ClusterId, _nonce, options.Name, _urls, staysLearner);
        var reply = await peers.AskAsync(new(0, UrlList.Parse(string.Join(',', found.LeaderUrls))), PeerCatalog.Join, query, token);
        switch (reply.Value)
        {
            case { Action: JoinAction.Admit, Members: var members }:
                return new(query.ToRequest().MemberId, StoreState.CreateJoining(found.ClusterId, [.. members.Select(member => member.ToMember())]));
            case { Action: JoinAction.StayLearner }:
                learner.Create();
                Volatile.Write(ref _nonce, NewId());
                return null;
            case { Action: JoinAction.StartOver }:
                Volatile.Write(ref _nonce, NewId());
                return null;
            default:
                Report(_obstacle = JoinTexts.OfLeader(reply), hosts);
                return null;
        }
    }

    private async Task<InitReply?> InitAsync(InitRequest request, CancellationToken token)
    {
        await _mutex.TakeAsync(token);
        try
        {
            if (_origin is not null)
            {
                return null;
            }

            var hosts = await HostReplies.CollectAsync(options.Join, peers, token);
            if (!HostSurvey.MayCreate(HostAnswer.Empty(_urls[0], options.Name, _nonce), request.Nonce, hosts.Answers))
            {
                return new(0, $"{options.Name} creates a cluster only if all hosts in its --join respond without data, and its name comes first ({hosts.Describe()})");
            }

            _isWaiting = false;
            var self = new Member(NewId(), options.Name, _urls, [], false);
            var cluster = new ClusterIdentity(NewId(), self.Id, [self]);
            _origin = request.Restore is { } source ? await Restore(source, cluster) : NewCluster(cluster, request.PasswordHash);
            return new(cluster.ClusterId, Restored: _origin.Restored);
        }
        catch (OptionsException problem)
        {
            return new(0, $"{options.Name} cannot restore the data: {problem.Message}", IsFinal: true);
        }
        finally
        {
            _isWaiting = _origin is null;
            _mutex.Release();
        }
    }

    private void Report(string obstacle, HostReplies hosts) => _log.Report($"{obstacle} ({hosts.Describe()})");

    private ulong NewId() => (ulong)host.Random.NextInt64(1, long.MaxValue);
}

/// <summary>The id and the first state of a new member.</summary>
/// <param name="Values">Holds the large values of a restored state until it is saved.</param>
internal sealed record MemberOrigin(ulong MemberId, StoreState State, IDisposable? Values = null, RestoreReport? Restored = null) : IDisposable
{
    /// <summary>The keys for the secrets of a restored state.</summary>
    public IReadOnlyList<byte[]> DataKeys { get; init; } = [];

    public void Dispose() => Values?.Dispose();
}
