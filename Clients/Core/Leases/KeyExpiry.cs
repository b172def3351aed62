using System.Security.Cryptography;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Leases;

/// <summary>The lease of a key that expires after a fixed time. Its id ends in a checksum of the key and
/// the time, so every client recognizes it, and renews no lease that has another purpose.</summary>
/// <remarks>It is never revoked: a revocation has no condition, and would delete a key that another client
/// has just attached.</remarks>
internal sealed class KeyExpiry(ClusterClient client, byte[] key, long seconds)
{
    /// <summary>Gives ids 16 hexadecimal digits, like the server's.</summary>
    private const int SaltMin = 1 << 28;

    public async Task<long> GrantAsync(Call call) =>
        (await client.GrantAsync(seconds, call, NewId).ConfigureAwait(false)).Response.Id;

    public async Task<Response> PutAsync(byte[] value, Call call)
    {
        try
        {
            // The renewal comes first, or the new value could expire with the old one's time.
            if (await RenewAsync(call).ConfigureAwait(false) is { } renewed)
            {
                return await WriteAsync(renewed).ConfigureAwait(false);
            }
        }
        catch (Exception problem)
            when (problem.IsRefusal(RpcCode.NotFound) || problem.IsRefusal(RpcCode.PermissionDenied))
        {
            // The lease has just ended, it has another user's key, or this user may only write.
        }

        return await WriteAsync(await GrantAsync(call).ConfigureAwait(false)).ConfigureAwait(false);

        Task<Response> WriteAsync(long lease) =>
            client.SendAsync(new PutRequest { Key = key, Value = value, Lease = lease }, call);
    }

    /// <summary>Returns null unless the key has a live lease that was granted for it and this time.</summary>
    private async Task<long?> RenewAsync(Call call)
    {
        var request = new RangeRequest { Key = key, KeysOnly = true };
        var lease = (await client.SendAsync(request, call).ConfigureAwait(false)).Kvs.FirstOrDefault()?.Lease
            ?? 0;
        if (lease == 0 || lease != IdOf((int)(lease >> 32)))
        {
            return null;
        }

        return (await client.RenewAsync(lease, call).ConfigureAwait(false)).Response.Ttl >= seconds
            ? lease
            : null;
    }

    private long NewId() => IdOf(client.Runtime.NextRandom(SaltMin, int.MaxValue));

    /// <summary>All platforms of .NET are little-endian.</summary>
    private long IdOf(int salt)
    {
        using var sha = SHA256.Create();
        var hash =
            sha.ComputeHash([.. BitConverter.GetBytes(salt), .. BitConverter.GetBytes(seconds), .. key]);
        return ((long)salt << 32) | BitConverter.ToUInt32(hash, 0);
    }
}
