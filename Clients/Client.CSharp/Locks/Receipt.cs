using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>The calls for the lease of an <see cref="OwnerReceipt"/>. All of them are safe to
/// repeat.</summary>
internal sealed class Receipt(Connection connection, string name, string owner)
{
    /// <summary>Another process of the same owner may change the receipt between two calls.</summary>
    private const int AttemptsMax = 5;

    private readonly long _id = OwnerReceipt.LeaseId(name, owner);

    /// <summary>Makes the receipt outlast a lock that has just been acquired or extended.</summary>
    public async Task IssueAsync(long lockSeconds, CancellationToken stop)
    {
        var seconds = (long)OwnerReceipt.TimeToLive(TimeSpan.FromSeconds(lockSeconds)).TotalSeconds;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await LeaseCalls.GrantAsync(connection, seconds, () => _id, stop).ConfigureAwait(false);
                return;
            }
            catch (KvException problem)
                when (problem.StatusCode == StatusCode.FailedPrecondition && attempt < AttemptsMax)
            {
                // The lease exists.
            }

            if (await RenewAsync(stop).ConfigureAwait(false) >= seconds)
            {
                return;
            }

            await RevokeAsync(stop).ConfigureAwait(false);
        }
    }

    /// <summary>A revocation cannot show this, because its first attempt may have succeeded
    /// unnoticed.</summary>
    public async Task<bool> ExistsAsync(CancellationToken stop) =>
        await RenewAsync(stop).ConfigureAwait(false) > 0;

    public async Task RevokeAsync(CancellationToken stop)
    {
        try
        {
            await connection.ReadAsync(Rpc.LeaseRevoke, new LeaseRevokeRequest { ID = _id }, stop: stop)
                .ConfigureAwait(false);
        }
        catch (KvException problem) when (problem.StatusCode == StatusCode.NotFound)
        {
            // The receipt is already gone.
        }
    }

    /// <summary>Returns the granted time to live in seconds; 0 if there is no receipt.</summary>
    private async Task<long> RenewAsync(CancellationToken stop) =>
        (await LeaseCalls.RenewAsync(connection, _id, stop: stop).ConfigureAwait(false)).Response.TTL;
}
