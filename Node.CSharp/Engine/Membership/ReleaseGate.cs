using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Microsoft.FSharp.Collections;

namespace Kv.Node.Engine.Membership;

/// <summary>Keeps the release of each member in the replicated state, and keeps commands out of the log that
/// a member could not decode.</summary>
/// <param name="isNew">True if this member has started without data.</param>
internal sealed class ReleaseGate(
    NodeContext node, ReplicatedStore store, Leadership leadership, IPeerNetwork network, PeerCalls calls,
    bool isNew)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private static readonly Version Own = Version.Parse(ProductVersion.Product);

    /// <summary>A member that is down must not hold up a start for longer.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(3);

    private readonly BackgroundTask _recording = new(node.OnFault);
    private volatile bool _isConfirmed = isNew;

    public FeatureReport Report => new(Changes: true) { Release = _isConfirmed ? Own : null };

    /// <summary>Called once this member serves clients. Until then, a member with data does not report its
    /// release, so that an installer can still go back to the previous one if the start fails.</summary>
    public void Confirm() => _isConfirmed = true;

    /// <summary>Called regularly.</summary>
    public void Check()
    {
        if (store.State is { Etcd: null } state && IsRecordDue(state))
        {
            _recording.Start(() => TryRecordAsync(CancellationToken.None));
        }
    }

    /// <summary>Makes one attempt to record all that is missing. A start calls this, so that a new cluster
    /// has a record of the first write of its clients.</summary>
    public async Task TryRecordAsync(CancellationToken token)
    {
        try
        {
            if (store.State.Etcd is null)
            {
                await EnableChangesAsync(token);
                await RecordReleasesAsync(token);
            }
        }
        catch (Exception problem) when (problem is EtcdException or OperationCanceledException)
        {
            // The next check tries again.
        }
    }

    /// <summary>Returns why a member may not support the commands of a release; null if all members
    /// do.</summary>
    /// <exception cref="EtcdException">Changes are not enabled yet, and enabling them has failed.</exception>
    public async ValueTask<string?> FindObstacleAsync(Version needed, CallToken token)
    {
        var state = store.State;
        if (state.Etcd is not null)
        {
            return "the cluster has etcd members";
        }

        if (ReleaseRules.OldestAllowed(state) < needed && AreAllConnected(state))
        {
            // The members may just have started, and the next check would be too late for this caller.
            await TryRecordAsync(token);
        }

        if (ReleaseRules.FindOlder(store.State, needed) is { } older)
        {
            return $"member {older.Name} has not reported release {needed}";
        }

        await EnableChangesAsync(token);
        return null;
    }

    private IEnumerable<Member> OthersIn(StoreState state) =>
        state.Members.Where(member => member.Id != node.MemberId);

    private bool IsRecordDue(StoreState state)
    {
        if (state.HasReleases)
        {
            return _isConfirmed && leadership.IsKnown && state.ReleaseOf(node.MemberId) != Own;
        }

        return leadership.IsHere && (AreAllConnected(state) || !state.HasChanges);
    }

    private bool AreAllConnected(StoreState state) =>
        OthersIn(state).All(member => network.ConnectedFor(member.Id) is not null);

    /// <summary>Any member may do this, because the command is idempotent.</summary>
    private async ValueTask EnableChangesAsync(CallToken token)
    {
        if (!store.State.HasChanges)
        {
            await store.ProposeOwnAsync(Command.EnableChanges, token);
            node.Logger.ChangesEnabled();
        }
    }

    /// <summary>The first record needs a report from every member, because the previous release would exit at
    /// its entry. Afterwards, each member records its own release.</summary>
    private async Task RecordReleasesAsync(CallToken token)
    {
        var state = store.State;
        if (!_isConfirmed || state.ReleaseOf(node.MemberId) == Own)
        {
            return;
        }

        var releases = MapModule.Empty<ulong, Version>().Add(node.MemberId, Own);
        Member[] asked = state.HasReleases ? [] : [.. OthersIn(state)];
        var reports = await Task.WhenAll(asked.Select(member => RequestReleaseAsync(member, token)));
        foreach (var (member, release) in asked.Zip(reports))
        {
            if (release is null)
            {
                return;
            }

            releases = releases.Add(member.Id, release);
        }

        // The state may have been outdated, or a member may have been added since.
        var current = await store.ReadAsync(token);
        if (current.HasReleases)
        {
            await store.ProposeOwnAsync(Command.NewMemberReleases(releases), token);
        }
        else if (current.Members.All(member => releases.ContainsKey(member.Id)))
        {
            await store.ProposeOwnAsync(Command.NewMemberReleases(releases), token);
            node.Logger.ReleasesRecorded(ReleaseRules.FirstRecorded);
        }
    }

    /// <summary>Returns null if the member does not report a release.</summary>
    private async Task<Version?> RequestReleaseAsync(Member member, CallToken token)
    {
        using var bounded = new BoundedToken(node.Clock, ReportTimeout, token, node.Stopping);
        var reply = await calls.AskAsync(member, PeerCatalog.Features, NoQuery.Value, bounded.Token);
        return reply.Value?.Release;
    }
}

/// <summary>What a member's release supports.</summary>
/// <param name="Changes">Always true. Members of the previous release read it.</param>
internal sealed record FeatureReport([property: JsonPropertyName("changes")] bool Changes)
{
    /// <summary>Null from the previous release, and from a member that is still starting.</summary>
    [JsonPropertyName("release")]
    public Version? Release { get; init; }
}
