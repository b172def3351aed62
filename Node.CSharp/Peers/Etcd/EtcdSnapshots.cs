using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Common.Platform;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Platform;
using Kv.Common.Protos.Raft;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Message = Kv.Core.Raft.Message;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Peers.Etcd;

/// <summary>Encodes and decodes etcd's snapshot requests: a message preceded by its length, followed by the data file.</summary>
internal static class EtcdSnapshots
{
    /// <summary>The content type that distinguishes etcd's snapshots from Kv's.</summary>
    public const string ContentType = "application/octet-stream";

    public static bool IsOne(HttpContext http) => http.Request.ContentType == ContentType;

    /// <summary>Writes the request body.</summary>
    public static async Task WriteAsync(Message install, StoreState state, ValueReader values, Stream stream, CancellationToken token)
    {
        var mark = ((MessageBody.InstallSnapshot)install.Body).Mark;
        var message = new Wire.Message
        {
            Type = MessageType.Snap,
            From = install.From,
            To = install.To,
            Term = install.Term,
            Snapshot = new Snapshot
            {
                Data = UnsafeByteOperations.UnsafeWrap(EtcdMemberTree.Write(state)),
                Metadata = new SnapshotMetadata
                {
                    Index = mark.Index,
                    Term = mark.Term,
                    ConfState = new ConfState { Voters = { mark.Configuration.Voters }, Learners = { mark.Configuration.Learners } },
                },
            },
        };
        var length = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(length, message.CalculateSize());
        await stream.WriteAsync(length, token);
        await stream.WriteAsync(message.ToByteArray(), token);
        await foreach (var piece in EtcdFileWriter.Of(state, token, isForMember: true).PiecesAsync(values, token))
        {
            await stream.WriteAsync(piece, token);
        }

        await stream.FlushAsync(token);
    }

    /// <summary>Converts a request body to a Raft message and Kv's snapshot frames for the same state.</summary>
    /// <param name="options">Includes the temporary path for the data file.</param>
    /// <param name="rules">The rules of the cluster's etcd members.</param>
    /// <param name="values">Receives the large values until the frames have been read; null to keep them in memory.</param>
    /// <exception cref="InvalidDataException">The body is not a valid snapshot, or its data cannot be imported.</exception>
    /// <exception cref="IOException">The body could not be read, or the data file could not be written.</exception>
    public static async Task<(Message Message, Stream Frames)> ReadAsync(
        Stream body, PeerOptions options, EtcdRules rules, IValueStore? values, CancellationToken token)
    {
        var wire = await new EtcdFrameReader(body, EtcdStreamKind.Others, 0, 0, options.FrameBytesMax).ReadMessageAsync(token);
        if (wire is not { Type: MessageType.Snap, Snapshot.Metadata.ConfState: { } members })
        {
            throw new InvalidDataException("the snapshot does not start with its message");
        }

        // etcd 3.7 does not read the tree, and need not send it.
        var tree = wire.Snapshot.Data.IsEmpty ? null : EtcdMemberTree.Read(wire.Snapshot.Data.Memory);
        if (tree is { HasUserData: true })
        {
            throw new InvalidDataException(EtcdComparison.HasV2Keys);
        }

        var mark = new SnapshotMark(
            wire.Snapshot.Metadata.Index, wire.Snapshot.Metadata.Term,
            new Configuration([.. members.Voters.Order()], [.. members.Learners.Order()]));
        var state = await ReadFileAsync(body, options, values, import => ToState(import, options.ClusterId, mark, tree, rules), token);
        return (new Message(wire.From, wire.To, wire.Term, MessageBody.NewInstallSnapshot(mark)), new SnapshotFrameStream(state));
    }

    private static StoreState ToState(EtcdFileImport import, ulong clusterId, SnapshotMark mark, EtcdMemberTree? tree, EtcdRules rules)
    {
        var cluster = import.ReadCluster()
            ?? (tree is null ? null : new ClusterInfo(tree.Members, tree.Removed, tree.Version))
            ?? throw new InvalidDataException("the snapshot does not contain the members");
        return import.ToMemberState(clusterId, mark, cluster, rules);
    }

    private static async Task<StoreState> ReadFileAsync(
        Stream body, PeerOptions options, IValueStore? values, Func<EtcdFileImport, StoreState> toState, CancellationToken token)
    {
        var path = options.SnapshotFile;
        try
        {
            await using (var file = FileInUse.Retry(() => PrivateFiles.Replace(path)))
            {
                await body.CopyToAsync(file, token);
            }

            return toState(EtcdFileImport.Read(new PhysicalDisk(), path, values));
        }
        catch (StorageException damage)
        {
            throw new InvalidDataException(damage.Message, damage);
        }
        finally
        {
            FileInUse.Retry(() => File.Delete(path));
        }
    }
}

/// <summary>A stream that contains the snapshot frames of a state.</summary>
internal sealed class SnapshotFrameStream(StoreState state) : SequentialStream
{
    private readonly SnapshotEncoder _frames = SnapshotEncoder.Of(state, packs: false);
    private ReadOnlyMemory<byte> _piece;

    public StoreState State => state;

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        while (_piece.IsEmpty)
        {
            if (!_frames.TryNext(out _piece))
            {
                return 0;
            }
        }

        var count = Math.Min(buffer.Length, _piece.Length);
        _piece.Span[..count].CopyTo(buffer);
        _piece = _piece[count..];
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(Read(buffer.Span));

    public override void Flush()
    {
    }
}
