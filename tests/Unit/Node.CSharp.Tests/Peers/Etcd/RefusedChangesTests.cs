using Google.Protobuf;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Common.Protos.Raft;
using Xunit;
using Entry = Kv.Core.Raft.Entry;
using Message = Kv.Core.Raft.Message;

namespace Kv.Node.Tests.Peers.Etcd;

/// <summary>Tests membership changes that etcd adds to the log but rejects when it applies them.</summary>
public class RefusedChangesTests
{
    private static readonly StoreState State = StoreState.CreateJoining(
        1, [new Member(1, "e1", ["http://a"], [], false)], new EtcdRules("3.5.16", 2));

    private static readonly RaftState Raft = RaftMachine.Restore(
        new RaftOptions(9, 10, 1, 1), default, new SnapshotMark(0, 0, new Configuration([], [])), []);

    [Fact]
    public void A_change_is_judged_by_those_before_it_that_are_not_applied_yet()
    {
        var append = MessageBody.NewAppend(0, 0, [Add(1, 2, "http://b"), Add(2, 3, "http://b"), Add(3, 4, "http://c")], 0);

        var judged = (MessageBody.Append)RefusedChanges.Mark(State, Raft, new Message(1, 9, 1, append), learnersMax: 1).Body;

        Assert.Equal([2UL, 0, 4], judged.Entries.Select(entry => ChangeOf(entry).Node));
    }

    [Theory]
    [InlineData(1UL, 0UL)]
    [InlineData(0UL, 3UL)]
    public void A_change_in_the_log_counts_unless_the_append_replaces_it(ulong previous, ulong added)
    {
        var raft = RaftMachine.Restore(new RaftOptions(9, 10, 1, 1), default, new SnapshotMark(0, 0, new Configuration([], [])), [Add(1, 2, "http://b")]);
        var put = new Entry(previous + 1, 1, EntryKind.Normal, ReadOnlyMemory<byte>.Empty);
        var append = MessageBody.NewAppend(previous, previous, [put, Add(previous + 2, 3, "http://b")], 0);

        var judged = (MessageBody.Append)RefusedChanges.Mark(State, raft, new Message(1, 9, 1, append), learnersMax: 1).Body;

        Assert.Same(put, judged.Entries[0]);
        Assert.Equal(added, ChangeOf(judged.Entries[1]).Node);
    }

    [Fact]
    public void A_message_without_changes_or_etcd_members_stays_as_it_is()
    {
        Message empty = new(1, 9, 1, MessageBody.NewAppend(0, 0, [], 0)), change = new(1, 9, 1, MessageBody.NewAppend(0, 0, [Add(1, 2, "http://a")], 0));

        Assert.Same(empty, RefusedChanges.Mark(State, Raft, empty, learnersMax: 1));
        Assert.Same(change, RefusedChanges.Mark(StoreState.Create(1, [.. State.Members]), Raft, change, learnersMax: 1));
    }

    [Fact]
    public void A_change_waits_for_the_members_of_a_snapshot()
    {
        var raft = RaftMachine.Restore(new RaftOptions(9, 10, 1, 1), default, new SnapshotMark(5, 1, new Configuration([1], [9])), []);
        var put = new Entry(6, 1, EntryKind.Normal, ReadOnlyMemory<byte>.Empty);
        var append = MessageBody.NewAppend(5, 1, [put, Add(7, 9, "http://b"), put], 0);

        var judged = (MessageBody.Append)RefusedChanges.Mark(State, raft, new Message(1, 9, 1, append), learnersMax: 1).Body;

        Assert.Equal([put], judged.Entries);
    }

    [Fact]
    public void A_forwarded_change_that_cannot_be_decoded_is_dropped()
    {
        var garbage = EtcdEntry.ImportPayload(isChange: true, new byte[] { 0xff }, isRefused: false);
        var proposal = MessageBody.NewPropose(EntryKind.Configuration, [garbage, Add(1, 2, "http://b").Data], []);

        var judged = (MessageBody.Propose)RefusedChanges.Mark(State, Raft, new Message(1, 9, 1, proposal), learnersMax: 1).Body;

        Assert.Equal(Add(1, 2, "http://b").Data.ToArray(), Assert.Single(judged.Payloads).ToArray());
    }

    private static ConfigurationChange ChangeOf(Entry entry) =>
        ConfigurationCodec.TryDecode(entry.Data, out var change) ? change : throw new InvalidDataException();

    private static Entry Add(ulong index, ulong id, string url)
    {
        var member = ByteString.CopyFromUtf8($$"""{"id":{{id}},"peerURLs":["{{url}}"]}""");
        var change = new ConfChange { Id = index, Type = ConfChangeType.AddNode, NodeId = id, Context = member };
        return EtcdEntry.Import(index, 1, isChange: true, change.ToByteArray(), isRefused: false);
    }
}
