// Writes a member's snapshot to a stream in parts. The stream must be readable, for the checksum.

using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal sealed class JsonSnapshotDownload(JsonStream stream) : IDisposable
{
    private const string Path = "/v3/maintenance/snapshot";

    /// <summary>The total size in bytes, known after the first part.</summary>
    public long Total { get; private set; }

    /// <summary>The ids of the data keys that the secrets need; empty without secrets.</summary>
    public string DataKeys { get; private set; } = string.Empty;

    /// <summary>Requests the snapshot. An interrupted download cannot continue at another member, since the
    /// bytes of their snapshots differ.</summary>
    /// <param name="endpoint">The member; null for any that responds.</param>
    public static async Task<JsonSnapshotDownload> OpenAsync(
        KvClient client, KvEndpoint? endpoint, KvCall call)
    {
        var stream = await client.RunAsync(
            (member, attempt) => member.OpenStreamAsync(Path, EmptyRequest.Instance, attempt),
            client.Only(endpoint), call)
            .ConfigureAwait(false);
        call.Verbose($"POST {stream.Endpoint.Text}{Path}: receiving");
        return new(stream);
    }

    public void Dispose() => stream.Dispose();

    /// <summary>Writes the next part and returns its size, or 0 after the last part, once the checksum is verified.</summary>
    /// <exception cref="KvException">The stream failed, stalled, or contained invalid data.</exception>
    public async Task<int> CopyNextAsync(Stream file, KvCall call)
    {
        if (await ReadAsync(call).ConfigureAwait(false) is not { } piece)
        {
            Check(file);
            return 0;
        }

        Total = Total == 0 ? piece.RemainingBytes + piece.Blob.Length : Total;
        DataKeys += piece.DataKeys;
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

    private void Check(Stream file)
    {
        if (!SnapshotChecksum.Matches(file))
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
