// Writes a member's snapshot to a stream in parts. The last 32 bytes are the SHA-256 hash of all previous bytes, which detects a
// truncated or damaged file.

using System;
using System.IO;
using System.Management.Automation;
using System.Net.Http;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Client;

internal sealed class SnapshotDownload : IDisposable
{
    private const string Path = "/v3/maintenance/snapshot";
    private const int HashSize = 32;

    private readonly KvHttp _http;
    private readonly KvEndpoint _endpoint;
    private readonly HttpResponseMessage _response;
    private readonly StreamReader _lines;
    private readonly SHA256 _sha = SHA256.Create();
    private readonly byte[] _tail = new byte[HashSize];
    private int _tailSize;

    private SnapshotDownload(KvHttp http, KvEndpoint endpoint, HttpResponseMessage response, StreamReader lines)
    {
        _http = http;
        _endpoint = endpoint;
        _response = response;
        _lines = lines;
    }

    /// <summary>The total size in bytes, known after the first part.</summary>
    public long Total { get; private set; }

    /// <summary>Requests the snapshot from the member.</summary>
    public static async Task<SnapshotDownload> OpenAsync(KvClient client, KvEndpoint endpoint, KvCall call)
    {
        var response = await client.OpenStreamAsync(
            endpoint, Path, EmptyRequest.Instance, call.Timeout, call.Verbose, call.Stop).ConfigureAwait(false);
        call.Verbose($"POST {endpoint.Text}{Path}: receiving");
        return new SnapshotDownload(
            client.Http, endpoint, response, new StreamReader(await response.Content.ReadAsStreamAsync().ConfigureAwait(false), Encoding.UTF8));
    }

    public void Dispose()
    {
        _lines.Dispose();
        _response.Dispose();
        _sha.Dispose();
    }

    /// <summary>Writes the next part and returns its size, or 0 after the last part, once the checksum is verified.</summary>
    /// <exception cref="KvException">The stream failed, stalled, or contained invalid data.</exception>
    public Task<int> CopyNextAsync(Stream file, KvCall call) => _http.GuardAsync(
        _endpoint,
        async () =>
        {
            // On .NET Standard 2.0 a read cannot be canceled, so the stream is closed instead.
            using var limit = new KvDeadline(call.Timeout, call.Stop).Slice(1);
            using var closing = limit.Token.Register(static s => ((HttpResponseMessage)s!).Dispose(), _response);
            if (await ReadLineAsync(limit.Token).ConfigureAwait(false) is not { } line)
            {
                Check();
                return 0;
            }

            var piece = Parse(line);
            Total = Total == 0 ? piece.RemainingBytes + piece.Blob.Length : Total;
            Hash(piece.Blob);
            file.Write(piece.Blob, 0, piece.Blob.Length);
            return piece.Blob.Length;
        },
        call.Stop);

    private async Task<string?> ReadLineAsync(CancellationToken limit)
    {
        try
        {
            string? line;
            do
            {
                line = await _lines.ReadLineAsync().ConfigureAwait(false);
            }
            while (line is { Length: 0 });
            limit.ThrowIfCancellationRequested();
            return line;
        }
        catch (Exception exception) when (TransportError.Is(exception) && limit.IsCancellationRequested)
        {
            throw new OperationCanceledException("The stream was closed because no data arrived.", exception, limit);
        }
    }

    private SnapshotResponse Parse(string line)
    {
        StreamMessage<SnapshotResponse> message;
        try
        {
            message = GatewayJson.Read<StreamMessage<SnapshotResponse>>(new StringReader(line));
        }
        catch (JsonException exception)
        {
            throw new KvProtocolException(
                $"{_endpoint.Text} sent invalid JSON in its snapshot: {exception.Message}", exception)
            {
                Endpoint = _endpoint.Text,
            };
        }

        return message switch
        {
            { Error: { } error } => throw ServerError.ToException(error.Status, error.Message ?? "the snapshot failed", _endpoint.Text),
            { Result: { } result } => result,
            _ => throw new KvProtocolException($"{_endpoint.Text} sent an empty message in its snapshot.") { Endpoint = _endpoint.Text },
        };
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
        if (_tailSize < HashSize || ByteOrder.Compare(_sha.Hash, _tail) != 0)
        {
            throw new KvProtocolException(
                $"The snapshot of {_endpoint.Text} is incomplete or damaged: the checksum does not match. No file was saved.")
            {
                Endpoint = _endpoint.Text,
                RecommendedAction = "Save it again. If this fails again, use another member.",
            };
        }
    }
}
