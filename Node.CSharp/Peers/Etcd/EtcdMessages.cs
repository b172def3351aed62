using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Common.Protos.Raft;
using Entry = Kv.Core.Raft.Entry;
using Message = Kv.Core.Raft.Message;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Peers.Etcd;

/// <summary>Converts Raft messages to and from etcd's format. All messages have an equivalent except
/// <see cref="MessageBody.CommitKnown"/>.</summary>
internal static class EtcdMessages
{
    /// <summary>Marks a vote request of an election that the leader requested.</summary>
    private static readonly ByteString Transfer = ByteString.CopyFromUtf8("CampaignTransfer");

    /// <summary>Converts a message for an etcd member; returns null if it has no equivalent.</summary>
    /// <exception cref="InvalidDataException">An entry cannot be represented in etcd.</exception>
    public static Wire.Message? ToEtcd(Message message)
    {
        var wire = new Wire.Message { From = message.From, To = message.To, Term = message.Term };
        switch (message.Body)
        {
            case MessageBody.PreVoteRequest vote:
                (wire.Type, wire.Index, wire.LogTerm) = (MessageType.PreVote, vote.LastIndex, vote.LastTerm);
                break;
            case MessageBody.PreVoteResponse vote:
                (wire.Type, wire.Reject) = (MessageType.PreVoteResp, !vote.Granted);
                break;
            case MessageBody.VoteRequest vote:
                (wire.Type, wire.Index, wire.LogTerm) = (MessageType.Vote, vote.LastIndex, vote.LastTerm);
                wire.Context = vote.Transfer ? Transfer : ByteString.Empty;
                break;
            case MessageBody.VoteResponse vote:
                (wire.Type, wire.Reject) = (MessageType.VoteResp, !vote.Granted);
                break;
            case MessageBody.Append append:
                (wire.Type, wire.Index, wire.LogTerm) = (MessageType.App, append.PreviousIndex, append.PreviousTerm);
                wire.Commit = append.Commit;
                wire.Entries.AddRange(append.Entries.Select(ToEtcd));
                break;
            case MessageBody.AppendAccepted accepted:
                (wire.Type, wire.Index) = (MessageType.AppResp, accepted.Match);
                break;
            case MessageBody.AppendRejected rejected:
                (wire.Type, wire.Reject, wire.Index) = (MessageType.AppResp, true, rejected.Rejected);
                (wire.RejectHint, wire.LogTerm) = (rejected.HintIndex, rejected.HintTerm);
                break;
            case MessageBody.Heartbeat heartbeat:
                (wire.Type, wire.Commit, wire.Context) = (MessageType.Heartbeat, heartbeat.Commit, BytesOf(heartbeat.Context));
                break;
            case MessageBody.HeartbeatResponse response:
                (wire.Type, wire.Context) = (MessageType.HeartbeatResp, BytesOf(response.Context));
                break;
            case MessageBody.Propose propose:
                wire.Type = MessageType.Prop;
                wire.Entries.AddRange(propose.Payloads.Select(payload => ToEtcd(new Entry(0, 0, propose.Kind, payload))));
                break;
            case MessageBody.ReadIndexRequest request:
                wire.Type = MessageType.ReadIndex;
                wire.Entries.Add(new Wire.Entry { Data = BytesOf(request.Context) });
                break;
            case MessageBody.ReadIndexResponse { Index: > 0 } response:
                (wire.Type, wire.Index) = (MessageType.ReadIndexResp, response.Index);
                wire.Entries.Add(new Wire.Entry { Data = BytesOf(response.Context) });
                break;
            case MessageBody.TransferRequest transfer:
                // etcd expects the new leader as the sender.
                (wire.Type, wire.From) = (MessageType.TransferLeader, transfer.Target);
                break;
            default:
                if (!message.Body.IsTimeoutNow)
                {
                    return null;
                }

                wire.Type = MessageType.TimeoutNow;
                break;
        }

        return wire;
    }

    /// <summary>Converts a message from an etcd member; returns null if it can be ignored.</summary>
    public static Message? FromEtcd(Wire.Message wire)
    {
        var body = BodyOf(wire);
        return body is null ? null : new Message(wire.From, wire.To, wire.Term, body);
    }

    private static MessageBody? BodyOf(Wire.Message wire) => wire.Type switch
    {
        MessageType.PreVote => MessageBody.NewPreVoteRequest(wire.Index, wire.LogTerm),
        MessageType.PreVoteResp => MessageBody.NewPreVoteResponse(!wire.Reject),
        MessageType.Vote => MessageBody.NewVoteRequest(wire.Index, wire.LogTerm, wire.Context.Equals(Transfer)),
        MessageType.VoteResp => MessageBody.NewVoteResponse(!wire.Reject),
        MessageType.App => AppendOf(wire),
        MessageType.AppResp when wire.Reject => MessageBody.NewAppendRejected(wire.Index, wire.RejectHint, wire.LogTerm),
        MessageType.AppResp => MessageBody.NewAppendAccepted(wire.Index),
        MessageType.Heartbeat => MessageBody.NewHeartbeat(wire.Commit, NumberOf(wire.Context)),
        MessageType.HeartbeatResp => MessageBody.NewHeartbeatResponse(NumberOf(wire.Context)),
        MessageType.Prop => ProposalOf(wire),
        MessageType.ReadIndex when wire.Entries.Count == 1 => MessageBody.NewReadIndexRequest(NumberOf(wire.Entries[0].Data)),
        MessageType.ReadIndexResp when wire.Entries.Count == 1 =>
            MessageBody.NewReadIndexResponse(NumberOf(wire.Entries[0].Data), wire.Index),
        MessageType.TransferLeader => MessageBody.NewTransferRequest(wire.From),
        MessageType.TimeoutNow => MessageBody.TimeoutNow,
        _ => null,
    };

    private static MessageBody AppendOf(Wire.Message wire)
    {
        var entries = new List<Entry>(wire.Entries.Count);
        foreach (var entry in wire.Entries)
        {
            var isChange = entry.Type == EntryType.EntryConfChange;
            // Whether a membership change is refused depends on the preceding log, which RefusedChanges checks later.
            entries.Add(EtcdEntry.Import(
                entry.Index, entry.Term, isChange, entry.Data.Memory, isRefused: false, EtcdPasswords.Hash));
        }

        return MessageBody.NewAppend(wire.Index, wire.LogTerm, [.. entries], wire.Commit);
    }

    /// <summary>etcd members forward one proposal per message.</summary>
    private static MessageBody? ProposalOf(Wire.Message wire)
    {
        if (wire.Entries is not [var entry])
        {
            return null;
        }

        var isChange = entry.Type == EntryType.EntryConfChange;
        var payload = EtcdEntry.ImportPayload(isChange, entry.Data.Memory, isRefused: false, EtcdPasswords.Hash);
        return MessageBody.NewPropose(isChange ? EntryKind.Configuration : EntryKind.Normal, [payload], []);
    }

    private static Wire.Entry ToEtcd(Entry entry) =>
        EtcdEntry.TryExport(entry, out var isChange, out var data)
            ? new Wire.Entry
            {
                Type = isChange ? EntryType.EntryConfChange : EntryType.EntryNormal,
                Term = entry.Term,
                Index = entry.Index,
                Data = UnsafeByteOperations.UnsafeWrap(data),
            }
            : throw new InvalidDataException($"the entry at index {entry.Index} cannot be represented in etcd");

    /// <summary>Contexts have 8 bytes and must be returned unchanged.</summary>
    private static ByteString BytesOf(ulong context)
    {
        if (context == 0)
        {
            return ByteString.Empty;
        }

        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, context);
        return ByteString.CopyFrom(bytes);
    }

    private static ulong NumberOf(ByteString context) =>
        context.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64BigEndian(context.Span) : 0;
}
