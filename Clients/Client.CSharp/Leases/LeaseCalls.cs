using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Grants and renews leases. Both report when the successful attempt was sent: the time to live began no earlier.</summary>
internal static class LeaseCalls
{
    /// <summary>Converts a time to live for a timer, whose range is smaller.</summary>
    public static TimeSpan Life(long seconds) => Background.Clamp(TimeSpan.FromSeconds(seconds));

    /// <summary>A repeated grant leaves at most a lease without keys, which expires.</summary>
    public static Task<(LeaseGrantResponse Response, long Sent)> GrantAsync(Connection connection, long seconds, CancellationToken stop) =>
        GrantAsync(connection, seconds, static () => 0, stop);

    /// <param name="newId">Called for each attempt, since a failed one may have taken its id. With 0, the
    /// server chooses.</param>
    public static Task<(LeaseGrantResponse Response, long Sent)> GrantAsync(
        Connection connection, long seconds, Func<long> newId, CancellationToken stop) =>
        connection.TraceAsync(Rpc.LeaseGrant, () => RunGrantAsync(connection, seconds, newId, stop));

    /// <param name="life">The time to live, if known. A member gets a sixth of it before the next one is tried.</param>
    /// <returns>The response, whose time to live is 0 if the lease does not exist.</returns>
    public static Task<(LeaseKeepAliveResponse Response, long Sent)> RenewAsync(
        Connection connection, long lease, TimeSpan? life = null, CancellationToken stop = default) =>
        connection.TraceAsync(
            Rpc.LeaseKeepAlive, () => RunRenewalAsync(connection, new() { ID = lease }, life, stop));

    private static Task<(LeaseGrantResponse Response, long Sent)> RunGrantAsync(
        Connection connection, long seconds, Func<long> newId, CancellationToken stop) =>
        connection.RunAsync(seconds, async (ttl, member, options) =>
        {
            var request = new LeaseGrantRequest { TTL = ttl, ID = newId() };
            var sent = connection.Time.GetTimestamp();
            return (await member.CallAsync(Rpc.LeaseGrant, request, options).ConfigureAwait(false), sent);
        }, new(IsRepeatable: true, NeedsLeader: true), stop);

    private static Task<(LeaseKeepAliveResponse Response, long Sent)> RunRenewalAsync(
        Connection connection, LeaseKeepAliveRequest renewal, TimeSpan? life, CancellationToken stop) =>
        connection.RunAsync(renewal, async (request, member, options) =>
        {
            var sent = connection.Time.GetTimestamp();
            using var call = member.Invoker.AsyncDuplexStreamingCall(Rpc.LeaseKeepAlive, null, options);
            await MemberChannel.SendAsync(call, request).ConfigureAwait(false);
            return await call.ResponseStream.MoveNext(CancellationToken.None).ConfigureAwait(false)
                ? (call.ResponseStream.Current, sent)
                : throw Failures.StreamEnded();
        }, new(IsRepeatable: true, AttemptLimit: life / 6, NeedsLeader: true) { Request = renewal }, stop);
}
