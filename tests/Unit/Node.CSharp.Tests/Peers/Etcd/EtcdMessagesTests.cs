using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Peers.Etcd;
using Kv.Common.Protos.Raft;
using Xunit;
using Entry = Kv.Core.Raft.Entry;
using Message = Kv.Core.Raft.Message;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Tests.Peers.Etcd;

/// <summary>Tests the encoding of the messages between etcd members.</summary>
public class EtcdMessagesTests
{
    private const ulong From = 3;
    private const ulong To = 4;

    private static readonly byte[] Put = EtcdEntry.Encode(
        null, 77, Command.NewPut(new PutRequest("a"u8.ToArray(), "1"u8.ToArray(), 0)), Caller.Nobody);

    public static TheoryData<string> Bodies => [.. Messages.Keys];

    private static Dictionary<string, MessageBody> Messages { get; } = new MessageBody[]
    {
        MessageBody.NewPreVoteRequest(9, 2), MessageBody.NewPreVoteResponse(true), MessageBody.NewPreVoteResponse(false),
        MessageBody.NewVoteRequest(9, 2, false), MessageBody.NewVoteRequest(9, 2, true), MessageBody.NewVoteResponse(true),
        MessageBody.NewAppend(9, 2, [], 8),
        MessageBody.NewAppend(9, 2, [new Entry(10, 3, EntryKind.Normal, Put), new Entry(11, 3, EntryKind.Normal, default)], 9),
        MessageBody.NewAppendAccepted(9), MessageBody.NewAppendRejected(9, 7, 2),
        MessageBody.NewHeartbeat(9, 0), MessageBody.NewHeartbeat(9, ulong.MaxValue), MessageBody.NewHeartbeatResponse(5),
        MessageBody.NewPropose(EntryKind.Normal, [Put], []),
        MessageBody.NewReadIndexRequest(5), MessageBody.NewReadIndexResponse(5, 9), MessageBody.TimeoutNow,
    }.ToDictionary(body => Describe.Message(new Message(From, To, 3, body)));

    [Theory]
    [MemberData(nameof(Bodies))]
    public void Messages_come_back_as_they_were(string body)
    {
        var message = new Message(From, To, 3, Messages[body]);

        var read = EtcdMessages.FromEtcd(Wire.Message.Parser.ParseFrom(EtcdMessages.ToEtcd(message).ToByteArray()));

        Assert.Equal(body, Describe.Message(read));
        if (message.Body is MessageBody.Append sent)
        {
            Assert.Equal(
                sent.Entries.Select(entry => entry.Data.ToArray()),
                ((MessageBody.Append)read!.Body).Entries.Select(entry => entry.Data.ToArray()));
        }
    }

    [Fact]
    public void What_etcd_has_no_message_for_is_not_sent() =>
        Assert.Null(EtcdMessages.ToEtcd(new Message(From, To, 0, MessageBody.NewCommitKnown(9, 2))));

    [Fact]
    public void A_refused_read_is_not_answered() =>
        Assert.Null(EtcdMessages.ToEtcd(new Message(From, To, 3, MessageBody.NewReadIndexResponse(5, 0))));

    [Theory]
    [InlineData(EtcdStreamKind.Appends)]
    [InlineData(EtcdStreamKind.Others)]
    internal async Task Frames_are_read_as_they_were_written(EtcdStreamKind kind)
    {
        var frames = new EtcdFrameWriter(kind);
        var message = new Wire.Message { Type = MessageType.App, From = From, To = To, Term = 3, Index = 9, LogTerm = 2 };
        frames.AddKeepAlive();
        frames.Add(message);
        var reader = new EtcdFrameReader(new MemoryStream(frames.Written.ToArray()), kind, From, To, 1 << 20);

        Assert.Null(await reader.ReadAsync(default));
        Assert.Equal(message, await reader.ReadAsync(default));
        await Assert.ThrowsAsync<EndOfStreamException>(async () => await reader.ReadAsync(default));
    }

    [Fact]
    public async Task Short_frames_of_appends_go_on_where_the_last_one_ended()
    {
        var frames = new EtcdFrameWriter(EtcdStreamKind.Appends);
        frames.Add(new Wire.Message
        {
            Type = MessageType.App,
            From = From,
            To = To,
            Term = 3,
            Index = 9,
            LogTerm = 3,
            Entries = { new Wire.Entry { Index = 10, Term = 3 } },
        });
        var entry = new Wire.Entry { Index = 11, Term = 3, Data = ByteString.CopyFromUtf8("x") };
        byte[] bytes = [.. frames.Written.Span, 1, .. Number(1), .. Number((ulong)entry.CalculateSize()), .. entry.ToByteArray(), .. Number(8)];
        var reader = new EtcdFrameReader(new MemoryStream(bytes), EtcdStreamKind.Appends, From, To, 1 << 20);
        await reader.ReadAsync(default);

        Assert.Equal(
            new Wire.Message
            {
                Type = MessageType.App,
                From = From,
                To = To,
                Term = 3,
                Index = 10,
                LogTerm = 3,
                Commit = 8,
                Entries = { entry },
            },
            await reader.ReadAsync(default));
    }

    [Fact]
    public async Task A_frame_over_the_limit_is_refused_before_it_is_read()
    {
        var reader = new EtcdFrameReader(new MemoryStream(Number(1 << 20)), EtcdStreamKind.Others, From, To, 1 << 10);

        await Assert.ThrowsAsync<InvalidDataException>(async () => await reader.ReadAsync(default));
    }

    private static byte[] Number(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return bytes;
    }
}
