using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Membership;

/// <summary>Enables changes and the records of revisions as soon as every member supports them. Kv 0.6.0 and
/// etcd can decode neither. Any member may do this, because the command is idempotent.</summary>
internal sealed class ChangeSupport(
    NodeContext node, ReplicatedStore store, Leadership leadership, IPeerNetwork network, PeerCalls calls)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>A member that is down must not hold up a start or a client for longer.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(3);

    private readonly BackgroundTask _enabling = new(node.OnFault);

    /// <summary>Called regularly. The leader makes an attempt if all members are connected.</summary>
    public void Check()
    {
        if (store.State is { HasChanges: false, Etcd: null } state
            && leadership.IsHere
            && OthersIn(state).All(member => network.ConnectedFor(member.Id) is not null))
        {
            _enabling.Start(() => TryEnableAsync(CancellationToken.None));
        }
    }

    /// <summary>Makes one attempt, so that a new cluster records the first write of its clients.</summary>
    public async Task TryEnableAsync(CancellationToken token)
    {
        try
        {
            await RequireAsync(token);
        }
        catch (Exception problem) when (problem is EtcdException or OperationCanceledException)
        {
            // The leader keeps trying, and a client that needs changes gets the reason.
        }
    }

    /// <exception cref="EtcdException">A member may not support changes, or the proposal failed.</exception>
    public async ValueTask RequireAsync(CallToken token)
    {
        if (await TryRequireAsync(token) is { } obstacle)
        {
            throw ChangeErrors.NotEnabled(obstacle);
        }
    }

    /// <summary>Returns why a member may not support changes; null once they are enabled.</summary>
    /// <exception cref="EtcdException">The proposal failed.</exception>
    public async ValueTask<string?> TryRequireAsync(CallToken token)
    {
        var state = store.State;
        if (state.HasChanges)
        {
            return null;
        }

        if (state.Etcd is not null)
        {
            return "the cluster has etcd members";
        }

        var requests = OthersIn(state).Select(member => FindObstacleAsync(member, token)).ToArray();
        if ((await Task.WhenAll(requests)).OfType<string>().FirstOrDefault() is { } obstacle)
        {
            return obstacle;
        }

        // The state may have been outdated, or a member may have been added since.
        var current = await store.ReadAsync(token);
        if (!current.Members.All(now => state.Members.Any(asked => asked.Id == now.Id)))
        {
            return "a member has just been added";
        }

        if (!store.State.HasChanges)
        {
            await store.ProposeOwnAsync(Command.EnableChanges, token);
            node.Logger.ChangesEnabled();
        }

        return null;
    }

    private IEnumerable<Member> OthersIn(StoreState state) =>
        state.Members.Where(member => member.Id != node.MemberId);

    /// <returns>Null if the member supports changes.</returns>
    private async Task<string?> FindObstacleAsync(Member member, CallToken token)
    {
        var name = member.Name.Length > 0 ? member.Name : member.Id.ToString("x");
        var silence = $"member {name} has not reported its release";
        using var bounded = new BoundedToken(node.Clock, AttemptTimeout, token, node.Stopping);
        try
        {
            var reply = await calls.AskAsync(member, PeerCatalog.Features, NoQuery.Value, bounded.Token);
            return reply switch
            {
                { Value.Changes: true } => null,
                { Outcome: PeerOutcome.Unsupported or PeerOutcome.Answered } =>
                    $"member {name} runs an earlier release",
                _ => silence,
            };
        }
        catch (OperationCanceledException) when (!token.Gone.IsCancellationRequested)
        {
            return silence;
        }
    }
}

/// <summary>What a member's release supports.</summary>
internal sealed record FeatureReport([property: JsonPropertyName("changes")] bool Changes);
