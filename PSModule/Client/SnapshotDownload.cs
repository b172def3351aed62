// Writes a member's snapshot to a stream in parts. The last 32 bytes are the SHA-256 hash of all previous bytes, which detects a
// truncated or damaged file.

using System;
using System.IO;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class SnapshotDownload(JsonStream stream) : IDisposable
{
    private const string Path = "/v3/maintenance/snapshot";
    private const int HashSize = 32;

    private readonly SHA256 _sha = SHA256.Create();
    private readonly byte[] _tail = new byte[HashSize];
    private int _tailSize;

    /// <summary>The total size in bytes, known after the first part.</summary>
    public long Total { get; private set; }

    /// <summary>Requests the snapshot. An interrupted download cannot continue at another member, since the
    /// bytes of their snapshots differ.</summary>
    /// <param name="endpoint">The member; null for any that responds.</param>
    public static async Task<SnapshotDownload> OpenAsync(KvClient client, KvEndpoint? endpoint, KvCall call)
    {
        var stream = await client.RunAsync(
            (member, attempt) => member.OpenStreamAsync(Path, EmptyRequest.Instance, attempt),
            client.Only(endpoint), call)
            .ConfigureAwait(false);
        call.Verbose($"POST {stream.Endpoint.Text}{Path}: receiving");
        return new(stream);
    }

    public void Dispose()
    {
        stream.Dispose();
        _sha.Dispose();
    }

    /// <summary>Writes the next part and returns its size, or 0 after the last part, once the checksum is verified.</summary>
    /// <exception cref="KvException">The stream failed, stalled, or contained invalid data.</exception>
    public async Task<int> CopyNextAsync(Stream file, KvCall call)
    {
        if (await ReadAsync(call).ConfigureAwait(false) is not { } piece)
        {
            Check();
            return 0;
        }

        Total = Total == 0 ? piece.RemainingBytes + piece.Blob.Length : Total;
        Hash(piece.Blob);
        file.Write(piece.Blob, 0, piece.Blob.Length);
        return piece.Blob.Length;
    }

    private async Task<SnapshotResponse?> ReadAsync(KvCall call)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop);
        limit.CancelAfter(call.Timeout);
        try
        {
            return await stream.ReadAsync<SnapshotResponse>(limit.Token).ConfigureAwait(false);
        }
        catch (AttemptException error)
        {
            throw ClientError.ToException(error);
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            throw new KvTimeoutException($"{stream.Endpoint.Text} did not respond in time")
            {
                Endpoint = stream.Endpoint.Text,
            };
        }
    }

    /// <summary>Hashes all received bytes except the last 32, which may be the checksum.</summary>
    private void Hash(byte[] piece)
    {
        var all = new byte[_tailSize + piece.Length];
        Buffer.BlockCopy(_tail, 0, all, 0, _tailSize);
        Buffer.BlockCopy(piece, 0, all, _tailSize, piece.Length);
        _tailSize = Math.Min(HashSize, all.Length);
        _sha.TransformBlock(all, 0, all.Length - _tailSize, null, 0);
        Buffer.BlockCopy(all, all.Length - _tailSize, _tail, 0, _tailSize);
    }

    private void Check()
    {
        _sha.TransformFinalBlock([], 0, 0);
        if (_tailSize < HashSize || KeyBytes.Compare(_sha.Hash, _tail) != 0)
        {
            throw new KvProtocolException(
                $"The snapshot of {stream.Endpoint.Text} is incomplete or damaged: "
                + "the checksum does not match. No file was saved.")
            {
                Endpoint = stream.Endpoint.Text,
                RecommendedAction = "Save it again. If this fails again, use another member.",
            };
        }
    }
}
