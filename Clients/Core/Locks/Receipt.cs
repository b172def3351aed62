using System.Security.Cryptography;
using System.Text;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;

namespace Kv.Client.Core.Locks;

/// <summary>A lease without keys that shows that an owner has acquired a lock and has not released it. If the
/// receipt exists at a release but the owner is not a holder, the lock was lost. If neither exists, the owner
/// never had the lock. All calls are safe to repeat.</summary>
/// <remarks>A key would not do: below the lock's name it blocks etcd's clients, and elsewhere it needs
/// another permission.</remarks>
internal sealed class Receipt(ClusterClient client, string name, string owner)
{
    /// <summary>Another process of the same owner may change the receipt between two calls.</summary>
    private const int AttemptsMax = 5;

    private const long AfterlifeSeconds = 7 * 24 * 3600;

    /// <summary>The server refuses longer leases.</summary>
    private const long LeaseSecondsMax = 9_000_000_000;

    private readonly long _id = LeaseId(name, owner);

    /// <summary>Returns the id of the receipt's lease. Owners ignore case.</summary>
    public static long LeaseId(string name, string owner)
    {
        using var sha = SHA256.Create();
        var hash = sha.ComputeHash(Encoding.UTF8.GetBytes($"{name}\0{owner.ToUpperInvariant()}"));
        var number = hash.Take(sizeof(long)).Aggregate(0L, (sum, next) => (sum << 8) | next);

        // Lease ids are positive, and 0 asks the server to choose one.
        return (number & long.MaxValue) | 1;
    }

    /// <summary>Makes the receipt outlast a lock that has just been acquired or extended.</summary>
    public async Task IssueAsync(long lockSeconds, Call call)
    {
        var seconds = Math.Min(lockSeconds + AfterlifeSeconds, LeaseSecondsMax);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await client.GrantAsync(seconds, call, () => _id).ConfigureAwait(false);
                return;
            }
            catch (Exception problem)
                when (problem.IsRefusal(RpcCode.FailedPrecondition) && attempt < AttemptsMax)
            {
                // The lease exists.
            }

            if (await RenewAsync(call).ConfigureAwait(false) >= seconds)
            {
                return;
            }

            await RevokeAsync(call).ConfigureAwait(false);
        }
    }

    /// <summary>A revocation cannot show this, because its first attempt may have succeeded
    /// unnoticed.</summary>
    public async Task<bool> ExistsAsync(Call call) => await RenewAsync(call).ConfigureAwait(false) > 0;

    public Task RevokeAsync(Call call) => client.RevokeAsync(_id, call);

    /// <summary>Returns the granted time to live in seconds; 0 if there is no receipt.</summary>
    private async Task<long> RenewAsync(Call call) =>
        (await client.RenewAsync(_id, call).ConfigureAwait(false)).Response.Ttl;
}
