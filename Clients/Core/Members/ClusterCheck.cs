using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Common.Net;

namespace Kv.Client.Core.Members;

/// <summary>Checks that a member belongs to the client's cluster, because etcd ignores the header with the
/// cluster's id. A mismatch fails like the refusal of a Kv member.</summary>
internal sealed class ClusterCheck(ClusterTracker cluster, Member member)
{
    /// <summary>Keeps the password from another cluster, where it may also be wrong. Returns false if the
    /// member does not serve this check: one without a leader, and some releases of etcd.</summary>
    public async Task<bool> TryBeforeLoginAsync(Attempt attempt)
    {
        var status = await TryAsync(new AuthStatusRequest(), attempt with { NeedsLeader = true })
            .ConfigureAwait(false);
        if (status is not null)
        {
            Compare(status, attempt);
        }

        return status is not null;
    }

    public async Task RunAsync(Attempt attempt)
    {
        // A learner serves only the first call, which some releases of etcd reserve for root. Only the last
        // one needs no login.
        attempt = attempt with { NeedsLeader = false };
        var response = await TryAsync(new StatusRequest(), attempt).ConfigureAwait(false)
            ?? await TryAsync(new MemberListRequest(), attempt).ConfigureAwait(false)
            ?? await member.Link.CallAsync(new AuthStatusRequest(), attempt).ConfigureAwait(false);
        Compare(response, attempt);
    }

    private void Compare(Response response, Attempt attempt)
    {
        var found = response.Header.ClusterId;
        if (!cluster.Admit(found, (response as MemberStatus)?.ReplacedClusters ?? []))
        {
            var refusal =
                ExpectedCluster.Refusal(found, attempt.Session.ClusterId ?? cluster.Id, isSuccessor: false);
            throw new AttemptException(
                AttemptFault.Refused, RpcCode.FailedPrecondition, member.Address, refusal);
        }
    }

    /// <summary>Returns null if the member does not serve this call.</summary>
    private async Task<Response?> TryAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response
    {
        try
        {
            return await member.Link.CallAsync(request, attempt).ConfigureAwait(false);
        }
        catch (AttemptException error) when (error.NeedsLogin && attempt.Session.Token.Length > 0)
        {
            // The token may be from before a restore, and only the status shows a successor.
            throw;
        }
        catch (AttemptException error)
            when (error.IsLeaderless || !(error.IsTemporary || error.IsWrongCluster))
        {
            return null;
        }
    }
}
