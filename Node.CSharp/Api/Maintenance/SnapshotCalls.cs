using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.Storage.EtcdFile;

namespace Kv.Node.Api.Maintenance;

/// <summary>Handles Maintenance.Snapshot. Sends the store as a file in etcd's format, followed by its checksum. The state is
/// immutable, so a slow client delays only its own stream. Each blob is created only when it can be sent.</summary>
internal sealed class SnapshotCalls(ReplicatedStore store, ResponseLoader loader)
{
    /// <summary>Size of a blob in bytes. The last one may be shorter.</summary>
    private const int BlobBytes = 32 << 10;

    /// <summary>Estimate for the parts of its state that a stream keeps in memory after the store has replaced them.</summary>
    private const long StateBytesMax = 64 << 20;

    /// <summary>Sends the latest state.</summary>
    /// <exception cref="OperationCanceledException">The client has disconnected, or the node is shutting down.</exception>
    public async Task SendAsync(
        SnapshotRequest request,
        IAsyncStreamWriter<SnapshotResponse> responses,
        CallIdentity identity,
        CancellationToken token)
    {
        var started = Stopwatch.GetTimestamp();
        var kept = Math.Clamp(store.State.SizeBytes - store.State.DiskBytes, 0, StateBytesMax);
        using var delivery = await loader.BeginStreamAsync(ResponseLoader.ScanBytes + kept, identity.Recipient, token);
        using var reading = MaintenanceMetrics.Reading();
        var (image, dataKeys) = Describe(store.State, token);
        var remaining = image.Bytes;
        await foreach (var blob in SnapshotTrailer.AppendAsync(BlobsAsync(image.PiecesAsync(store.Values, token))))
        {
            // The checksum does not count.
            remaining = Math.Max(0, remaining - blob.Length);
            await delivery.WaitAsync(WriteAsync(responses, blob, remaining, dataKeys, token));
            dataKeys = "";
        }

        MaintenanceMetrics.CountSnapshot(started);
    }

    private static (EtcdFileWriter Image, string DataKeys) Describe(
        StoreState state, CancellationToken token) =>
        (EtcdFileWriter.Of(state, token), DataKeyText.NamesOf(MissingDataKeys.Of(state, []).Required));

    /// <summary>Divides a file into blobs. Each is valid until the next one is requested.</summary>
    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> BlobsAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        var blob = new byte[BlobBytes];
        var length = 0;
        await foreach (var piece in pieces)
        {
            for (var rest = piece; !rest.IsEmpty;)
            {
                var part = rest[..Math.Min(rest.Length, BlobBytes - length)];
                part.CopyTo(blob.AsMemory(length));
                length += part.Length;
                rest = rest[part.Length..];
                if (length == BlobBytes)
                {
                    yield return blob;
                    length = 0;
                }
            }
        }

        if (length > 0)
        {
            yield return blob.AsMemory(0, length);
        }
    }

    /// <summary>gRPC and the JSON gateway have serialized the message when the write completes, so the buffer can be
    /// reused.</summary>
    private static Task WriteAsync(
        IAsyncStreamWriter<SnapshotResponse> responses, ReadOnlyMemory<byte> blob, long remaining,
        string dataKeys, CancellationToken token) =>
        responses.WriteAsync(
            new SnapshotResponse
            {
                Blob = UnsafeByteOperations.UnsafeWrap(blob),
                RemainingBytes = (ulong)remaining,
                Version = EtcdVersion.Storage,
                DataKeys = dataKeys,
            },
            token);
}
