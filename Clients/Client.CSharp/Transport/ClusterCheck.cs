using Grpc.Core;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client.Transport;

/// <summary>Checks at each login that a member belongs to the expected cluster, because etcd and Kv 0.5.0
/// ignore the header with the cluster's id. A mismatch fails like the refusal of a newer member.</summary>
internal sealed class ClusterCheck(ClientSettings settings, MemberChannel member, ulong expected)
{
    private bool _hasPassed;

    /// <summary>Keeps the password from another cluster, where it may also be wrong. A member without a
    /// leader, and some releases of etcd, leave the question to <see cref="AfterLoginAsync"/>.</summary>
    /// <exception cref="RpcException">The member belongs to another cluster, or has failed.</exception>
    public async Task BeforeLoginAsync(Headers headers)
    {
        if (await TryAsync(Rpc.AuthStatus, headers.WithLeader).ConfigureAwait(false) is { } status)
        {
            await CompareAsync(status.Header).ConfigureAwait(false);
        }
    }

    /// <exception cref="RpcException">The member belongs to another cluster, or has failed.</exception>
    public async Task AfterLoginAsync(Headers headers)
    {
        if (_hasPassed)
        {
            return;
        }

        // A learner serves only the first call, which some releases of etcd reserve for root. Only the
        // last one needs no login.
        var found = (await TryAsync(Rpc.Status, headers.Plain).ConfigureAwait(false))?.Header
            ?? (await TryAsync(Rpc.MemberList, headers.Plain).ConfigureAwait(false))?.Header
            ?? (await CallAsync(Rpc.AuthStatus, headers.Plain).ConfigureAwait(false)).Header;
        await CompareAsync(found).ConfigureAwait(false);
    }

    private async Task CompareAsync(ResponseHeader found)
    {
        _hasPassed = found.ClusterId == expected;
        if (!_hasPassed)
        {
            await member.DisconnectAsync().ConfigureAwait(false);
            var refusal = ExpectedCluster.Refusal(found.ClusterId, expected, isSuccessor: false);
            throw new RpcException(new(StatusCode.FailedPrecondition, refusal));
        }
    }

    private Task<TResponse> CallAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Metadata headers)
        where TRequest : class, new()
        where TResponse : class =>
        member.CallAsync(method, new(), new(headers, DateTime.UtcNow + settings.SetupTimeout, member.Left));

    /// <summary>Returns null if the member does not serve this call.</summary>
    private async Task<TResponse?> TryAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Metadata headers)
        where TRequest : class, new()
        where TResponse : class
    {
        try
        {
            return await CallAsync(method, headers).ConfigureAwait(false);
        }
        catch (RpcException problem) when (
            problem.Status.IsLeaderless()
            || !(problem.Status.IsTemporary() || problem.Status.IsWrongCluster()))
        {
            return null;
        }
    }
}
