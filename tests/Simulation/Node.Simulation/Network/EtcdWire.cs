using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Peers.Etcd;
using Kv.Simulation.Cluster;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Simulation.Network;

/// <summary>Converts messages between a Kv member and an etcd member to etcd's format and back. Etcd members write and read them
/// as their release does, and fail on messages that would end a real one.</summary>
internal static class EtcdWire
{
    private static readonly Version FirstWithVote = new(3, 6);

    private static readonly Version FirstWithRounds = new(3, 7);

    /// <summary>Field 13 (vote) with the value 0.</summary>
    private static readonly byte[] EmptyVote = [0x68, 0];

    /// <exception cref="Violation">A Kv member has sent something that ends an etcd member.</exception>
    public static void Deliver(Message message, SimMember sender, SimMember receiver)
    {
        if (EtcdMessages.ToEtcd(message) is not { } sent)
        {
            return;
        }

        var wire = Wire.Message.Parser.ParseFrom(sender.IsOfEtcd ? Write(sent, message, sender) : sent.ToByteArray());
        if (receiver.IsOfEtcd)
        {
            Read(wire, message, sender, receiver);
        }

        foreach (var part in wire.Type == Wire.MessageType.Prop ? Parts(wire) : [wire])
        {
            if (EtcdMessages.FromEtcd(part) is { } translated)
            {
                receiver.Handler!.Received(translated);
            }
        }
    }

    private static Version ReleaseOf(SimMember member) => Version.Parse(member.EtcdRelease);

    /// <summary>Encodes a message as an etcd member does.</summary>
    private static byte[] Write(Wire.Message wire, Message message, SimMember sender)
    {
        if (ReleaseOf(sender) >= FirstWithRounds)
        {
            if (message.Body is MessageBody.Heartbeat { Context: > 0 and var round })
            {
                wire.Context = LittleEndian(round);
            }

            return wire.ToByteArray();
        }

        if (ReleaseOf(sender) >= FirstWithVote)
        {
            return [.. wire.ToByteArray(), .. EmptyVote];
        }

        wire.Snapshot = new Wire.Snapshot { Metadata = new Wire.SnapshotMetadata { ConfState = new Wire.ConfState() } };
        return wire.ToByteArray();
    }

    /// <summary>Checks a message as an etcd member does, and undoes its own encoding.</summary>
    private static void Read(Wire.Message wire, Message message, SimMember sender, SimMember receiver)
    {
        if (!sender.IsOfEtcd && message.Body is MessageBody.Append append && !EtcdCompatibility.CanRead(receiver.EtcdRelease, append.Entries))
        {
            throw new Violation("etcd-entry", $"etcd {receiver.EtcdRelease} panics on an entry up to index {append.Entries[^1].Index}");
        }

        if (wire.Type == Wire.MessageType.HeartbeatResp && ReleaseOf(receiver) >= FirstWithRounds && !wire.Context.IsEmpty)
        {
            if (wire.Context.Length < sizeof(ulong))
            {
                throw new Violation("etcd-context", $"etcd {receiver.EtcdRelease} panics on a context of {wire.Context.Length} bytes");
            }

            wire.Context = LittleEndian(BinaryPrimitives.ReadUInt64BigEndian(wire.Context.Span));
        }
    }

    private static ByteString LittleEndian(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        return ByteString.CopyFrom(bytes);
    }

    /// <summary>etcd accepts any number of proposals in a message, but sends each one separately.</summary>
    private static IEnumerable<Wire.Message> Parts(Wire.Message wire) =>
        wire.Entries.Select(entry =>
            new Wire.Message { Type = wire.Type, From = wire.From, To = wire.To, Term = wire.Term, Entries = { entry } });
}
