using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>The lease of a key that expires after a fixed time. Its id ends in a checksum of the key and
/// the time, so every client recognizes it, and renews no lease that has another purpose.</summary>
/// <remarks>It is never revoked: a revocation has no condition, and would delete a key that another client
/// has just attached.</remarks>
internal sealed class KeyExpiry(Connection connection, ByteString key, long seconds)
{
    /// <summary>Gives ids 16 hexadecimal digits, like the server's.</summary>
    private const int SaltMin = 1 << 28;

    public async Task<long> GrantAsync(CancellationToken stop)
    {
        var (lease, _) = await LeaseCalls.GrantAsync(connection, seconds, NewId, stop).ConfigureAwait(false);
        return lease.ID;
    }

    /// <summary>Writes the key, and returns the revision of the write.</summary>
    public async Task<long> PutAsync(ByteString value, CancellationToken stop)
    {
        try
        {
            // The renewal comes first, or the new value could expire with the old one's time.
            if (await RenewAsync(stop).ConfigureAwait(false) is { } renewed)
            {
                return await WriteAsync(value, renewed, stop).ConfigureAwait(false);
            }
        }
        catch (KvException problem)
            when (problem.StatusCode is StatusCode.NotFound or StatusCode.PermissionDenied)
        {
            // The lease has just ended, it has another user's key, or this user may only write.
        }

        var granted = await GrantAsync(stop).ConfigureAwait(false);
        return await WriteAsync(value, granted, stop).ConfigureAwait(false);
    }

    /// <summary>Returns null unless the key has a live lease that was granted for it and this time.</summary>
    private async Task<long?> RenewAsync(CancellationToken stop)
    {
        var request = new RangeRequest { Key = key, KeysOnly = true };
        var found = await connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false);
        if (found.Kvs is not [{ Lease: not 0 and var lease }] || lease != IdOf((int)(lease >> 32)))
        {
            return null;
        }

        var (renewal, _) = await LeaseCalls.RenewAsync(connection, lease, stop: stop).ConfigureAwait(false);
        return renewal.TTL >= seconds ? lease : null;
    }

    private async Task<long> WriteAsync(ByteString value, long lease, CancellationToken stop)
    {
        var request = new PutRequest { Key = key, Value = value, Lease = lease };
        var response = await connection.WriteAsync(Rpc.Put, request, stop: stop).ConfigureAwait(false);
        return response.Header.Revision;
    }

    private long NewId() => IdOf(RandomNumberGenerator.GetInt32(SaltMin, int.MaxValue));

    private long IdOf(int salt)
    {
        Span<byte> numbers = stackalloc byte[sizeof(int) + sizeof(long)];
        BinaryPrimitives.WriteInt32LittleEndian(numbers, salt);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[sizeof(int)..], seconds);
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData([.. numbers, .. key.Span]));
        return ((long)salt << 32) | checksum;
    }
}
