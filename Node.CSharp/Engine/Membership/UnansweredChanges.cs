// A caller whose membership change times out does not know whether it was made, and retries. etcd then refuses the completed
// change ("Peer URLs already exists"). Kv returns the lost result instead. A request counts as a retry if the same user requests
// the same change and the first attempt made it. To recognize an added member, the member that receives the request chooses its
// id. Each lost result is returned once. Later requests, and requests for changes made by other users, are refused as in etcd.
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Membership;

/// <summary>Remembers membership changes whose callers may not have received the result, and finds it when they retry on this
/// or another member.</summary>
internal sealed class UnansweredChanges(
    NodeContext node, ReplicatedStore store, MemberList members, IPeerNetwork network, PeerCalls calls)
{
    private const int CountMax = 100;

    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);

    /// <summary>How long to wait for other members to report whether they made a refused change earlier.</summary>
    private static readonly TimeSpan ClaimTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<(MembershipRequest Change, long Since)> _changes = [];

    /// <summary>Returns the result of a failed request whose change was made nevertheless, now or for an earlier request.</summary>
    /// <returns>Null if the change was not made, or if that is unknown.</returns>
    public async Task<MembershipResult?> FindAsync(MembershipRequest request, Exception error, CancellationToken token)
    {
        if (!IsOutcomeUnknown(error))
        {
            return await ClaimAnywhereAsync(request, token);
        }

        if (request.Action == MembershipAction.Remove && request.Id == node.MemberId && members.Removed.IsCompleted)
        {
            return new MembershipResult([.. store.State.Members.Where(member => member.Id != node.MemberId)], 0);
        }

        Remember(request);
        return null;
    }

    public void Remember(MembershipRequest change)
    {
        lock (_lock)
        {
            _changes.RemoveAll(earlier => node.Clock.GetElapsedTime(earlier.Since) > KeptFor);
            if (_changes.Count == CountMax)
            {
                _changes.RemoveAt(0);
            }

            _changes.Add((change, node.Clock.GetTimestamp()));
        }
    }

    /// <summary>Returns the result of a change made for an earlier request to this member whose response was lost.</summary>
    /// <returns>Null if there is none.</returns>
    public async Task<MembershipResult?> ClaimAsync(MembershipRequest retry, CancellationToken token)
    {
        lock (_lock)
        {
            if (!_changes.Exists(earlier => IsSame(earlier.Change, retry)))
            {
                return null;
            }
        }

        var state = await store.ReadAsync(token);
        lock (_lock)
        {
            var index = _changes.FindIndex(earlier => IsSame(earlier.Change, retry) && IsMade(earlier.Change, state));
            if (index < 0)
            {
                return null;
            }

            var made = _changes[index].Change;
            _changes.RemoveAt(index);
            return new MembershipResult(state.Members, made.Action == MembershipAction.Add ? made.Id : 0);
        }
    }

    private static bool IsOutcomeUnknown(Exception error) =>
        error is OperationCanceledException
        || (error is EtcdException { Code: StatusCode.Unavailable or StatusCode.Cancelled } && error.Message != EtcdErrors.Unhealthy.Message);

    private static bool IsSame(MembershipRequest one, MembershipRequest other) =>
        one.Action == other.Action
        && (one.Action == MembershipAction.Add || one.Id == other.Id)
        && one.IsLearner == other.IsLearner
        && one.User == other.User
        && one.PeerUrls.SequenceEqual(other.PeerUrls, StringComparer.Ordinal);

    private static bool IsMade(MembershipRequest change, StoreState state)
    {
        var member = state.Members.FirstOrDefault(member => member.Id == change.Id);
        return change.Action switch
        {
            MembershipAction.Add => member is not null,
            MembershipAction.Remove => state.RemovedMembers.Contains(change.Id),
            MembershipAction.Promote => member is { IsLearner: false },
            // An update is refused only if another member has the URLs.
            _ => false,
        };
    }

    private async Task<MembershipResult?> ClaimAnywhereAsync(MembershipRequest retry, CancellationToken token)
    {
        using var time = new CancellationTokenSource(node.Options.PeerTimeout(ClaimTimeout), node.Clock);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(time.Token, token);
        try
        {
            if (await ClaimAsync(retry, limit.Token) is { } own)
            {
                return own;
            }

            var answers = await Task.WhenAll(store.State.Members
                .Where(member => member.Id != node.MemberId && network.ConnectedFor(member.Id) is not null)
                .Select(member => calls.AskAsync(member, PeerCatalog.ClaimChange, MembershipRequestDocument.Of(retry), limit.Token)));
            return Array.Find(answers, answer => answer.Value is not null).Value?.ToResult();
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            // The original error stands.
            return null;
        }
    }
}
