using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Harness;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Peers;
using Kv.Node.Peers.Etcd;
using Kv.Common.Protos.Raft;
using Xunit;
using Message = Kv.Core.Raft.Message;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Tests.Peers.Etcd;

/// <summary>Plays the traffic between real etcd members to this node, in place of either member. etcd compares contexts and data
/// byte by byte, and ignores whether zero fields are present.</summary>
public sealed class RecordedTrafficTests
{
    [Theory]
    [InlineData("3.6.14")]
    [InlineData("3.7.1")]
    public async Task Every_message_is_understood_and_comes_back_as_it_was(string release)
    {
        var traffic = await Traffic.ReadAsync(release);
        var messages = traffic.OfLeader.Concat(traffic.OfFollower).ToArray();

        Assert.True(messages.Length > 1_000);
        Assert.All(messages, wire =>
        {
            var again = EtcdMessages.ToEtcd(EtcdMessages.FromEtcd(wire)!)!;
            Assert.Equal(Content(wire), Content(again));
        });
    }

    [Theory]
    [InlineData("3.6.14", 2UL)]
    [InlineData("3.7.1", 2UL)]
    [InlineData("3.7.1", 4UL)]
    public async Task As_a_follower_it_answers_like_etcd_and_has_the_same_data(string release, ulong term)
    {
        var traffic = await Traffic.ReadAsync(release);
        var appends = traffic.OfLeader.Where(message => message.Type == MessageType.App && message.Term == term).ToArray();
        var others = new Queue<Wire.Message>(traffic.OfLeader.Where(message => message.Type != MessageType.App && message.Term == term));
        var member = new PlayedMember(release, traffic.Recorded, traffic.FollowerId, appends[0].Index, term - 1);

        PlayOthers();
        foreach (var append in appends)
        {
            member.Receive(append);
            PlayOthers();
        }

        Assert.Empty(others);
        Assert.Equal(appends[^1].Commit, member.State.AppliedIndex);
        Assert.True(member.Compared > 10, $"{member.Compared} marks");
        var expected = traffic.OfFollower.Where(message => message.Term == term).ToArray();
        var answers = member.Sent.Where(message => message.To == traffic.LeaderId).Select(EtcdMessages.ToEtcd).OfType<Wire.Message>().ToArray();
        Assert.DoesNotContain(answers, answer => answer.Reject);
        // The last answer may be lost when the leadership changes, and etcd may confirm several messages together.
        var contexts = ContextsIn(expected);
        Assert.Equal(contexts, ContextsIn(answers)[..contexts.Length]);
        Assert.InRange(ContextsIn(answers).Length, contexts.Length, contexts.Length + 1);
        Assert.Equal(LastMatchIn(expected), LastMatchIn(answers));

        // Streams are independent, but a leader sends a commit index only to a follower that has the entry.
        void PlayOthers()
        {
            while (others.TryPeek(out var next) && next.Commit <= member.Raft.Status.LastIndex && next.Index <= member.Raft.Status.LastIndex)
            {
                member.Receive(others.Dequeue());
            }
        }
    }

    [Theory]
    [InlineData("3.6.14", 4UL)]
    [InlineData("3.7.1", 3UL)]
    [InlineData("3.7.1", 6UL)]
    public async Task As_the_leader_it_sends_the_same_entries_as_etcd(string release, ulong term)
    {
        var traffic = await Traffic.ReadAsync(release);
        var appends = traffic.OfFollower.Where(message => message.Type == MessageType.App && message.Term == term).ToArray();
        var entries = appends.SelectMany(append => append.Entries).ToArray();
        var answers = new Queue<Wire.Message>(traffic.OfLeader.Where(
            message => message.Term == term && message.Type is MessageType.VoteResp or MessageType.AppResp or MessageType.HeartbeatResp));
        var member = new PlayedMember(release, traffic.Recorded, traffic.FollowerId, appends[0].Index, term - 1);

        member.Step(Input.NewReceived(new Message(traffic.LeaderId, traffic.FollowerId, term - 1, MessageBody.TimeoutNow)));
        PlayAnswers();
        Assert.Equal(Role.Leader, member.Raft.Status.Role);
        foreach (var entry in entries.Skip(1))
        {
            var isChange = entry.Type == EntryType.EntryConfChange;
            var payload = EtcdEntry.ImportPayload(isChange, entry.Data.Memory, isRefused: false);
            member.Step(
                !isChange ? Input.NewProposed([payload])
                : ConfigurationCodec.TryDecode(payload, out var change) ? Input.NewConfigurationProposed(change)
                : throw new InvalidDataException($"entry {entry.Index} is no membership change"));
            PlayAnswers();
        }

        Assert.Empty(answers);
        Assert.Equal(entries[^1].Index, member.State.AppliedIndex);
        Assert.True(member.Compared > 10, $"{member.Compared} marks");
        var sent = member.Sent.Where(message => message.To == traffic.LeaderId && message.Body.IsAppend)
            .SelectMany(message => EtcdMessages.ToEtcd(message)!.Entries).DistinctBy(entry => entry.Index).OrderBy(entry => entry.Index);
        Assert.Equal(entries.Select(Content), sent.Select(Content));

        // Only one of the other members was recorded. All answer like it.
        void PlayAnswers()
        {
            while (answers.TryPeek(out var next) && next.Index <= member.Raft.Status.LastIndex)
            {
                answers.Dequeue();
                foreach (var voter in member.Raft.Status.Configuration.Voters.Where(voter => voter != traffic.FollowerId))
                {
                    member.Receive(new Wire.Message(next) { From = voter });
                }
            }
        }
    }

    /// <summary>From 3.6 on, the members come from the data file. The v2 store in the message may be wrong or missing.</summary>
    [Theory]
    [InlineData("3.6.14", true)]
    [InlineData("3.7.1", true)]
    [InlineData("3.7.1", false)]
    public async Task A_snapshot_has_the_data_and_the_members_of_the_leader(string release, bool hasStore)
    {
        var recorded = new RecordedEtcd(release, "three");
        var expected = recorded.ReadExpected();
        var file = Path.GetTempFileName();
        var options = new PeerOptions { MemberId = 1, ClusterId = Hex(expected, "clusterId"), SnapshotFile = file };

        var (message, frames) = await EtcdSnapshots.ReadAsync(
            new MemoryStream(SnapshotBody(recorded, hasStore)), options, EtcdRules.Of(release, 2), values: null, default);

        var mark = ((MessageBody.InstallSnapshot)message.Body).Mark;
        var state = ((SnapshotFrameStream)frames).State;
        var at = expected.GetProperty("marks").EnumerateArray().Last(one => one[0].GetUInt64() <= mark.Index);
        var (_, hash, compacted, revision) = state.HashKv(0);
        Assert.Equal((at[1].GetInt64(), at[2].GetInt64(), at[3].GetUInt32()), (revision, compacted, hash));
        Assert.Equal(mark.Configuration.Voters, state.Members.Where(member => !member.IsLearner).Select(member => member.Id));
        Assert.Equal(mark.Configuration.Learners, state.Members.Where(member => member.IsLearner).Select(member => member.Id));
        Assert.Equal(release[..3] + ".0", state.ClusterVersion);
        Assert.False(File.Exists(file));
    }

    private static byte[] SnapshotBody(RecordedEtcd recorded, bool hasStore)
    {
        var body = recorded.Read("snapshot.body");
        var end = sizeof(long) + (int)BinaryPrimitives.ReadInt64BigEndian(body);
        var message = Wire.Message.Parser.ParseFrom(body[sizeof(long)..end]);
        message.Snapshot.Data = hasStore ? message.Snapshot.Data : ByteString.Empty;
        var length = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(length, message.CalculateSize());
        return [.. length, .. message.ToByteArray(), .. body[end..]];
    }

    private static ulong Hex(JsonElement parent, string name) => ulong.Parse(parent.GetProperty(name).GetString()!, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>The parts of a message that both sides must agree on.</summary>
    private static string Content(Wire.Message message) => string.Join(
        ' ', message.Type, message.From, message.To, message.Term, message.LogTerm, message.Index, message.Commit, message.Reject, message.RejectHint,
        Convert.ToHexString(message.Context.Span), string.Join(", ", message.Entries.Select(Content)));

    private static string Content(Wire.Entry entry) => $"{entry.Type} {entry.Term} {entry.Index} {Convert.ToHexString(entry.Data.Span)}";

    /// <summary>The contexts of all responses to heartbeats.</summary>
    private static ByteString[] ContextsIn(IEnumerable<Wire.Message> messages) =>
        [.. messages.Where(message => message.Type == MessageType.HeartbeatResp).Select(message => message.Context)];

    /// <summary>The last index that a follower has confirmed.</summary>
    private static ulong LastMatchIn(IEnumerable<Wire.Message> messages) =>
        messages.Where(message => message.Type == MessageType.AppResp).Max(message => message.Index);

    /// <summary>The messages that two members exchanged. The leadership changed several times, and the names say who had it
    /// first.</summary>
    private sealed record Traffic(
        RecordedEtcd Recorded, ulong LeaderId, ulong FollowerId, IReadOnlyList<Wire.Message> OfLeader, IReadOnlyList<Wire.Message> OfFollower)
    {
        public static async Task<Traffic> ReadAsync(string release)
        {
            var recorded = new RecordedEtcd(release, "three");
            var peers = JsonSerializer.Deserialize<JsonElement>(recorded.Read("peer.json"));
            var (leader, follower) = (Hex(peers.GetProperty("leader"), "id"), Hex(peers.GetProperty("follower"), "id"));
            return new Traffic(
                recorded, leader, follower,
                [.. await FramesAsync(recorded, "msgapp-leader", EtcdStreamKind.Appends, leader, follower), .. await FramesAsync(recorded, "message-leader", EtcdStreamKind.Others, leader, follower)],
                [.. await FramesAsync(recorded, "msgapp-follower", EtcdStreamKind.Appends, follower, leader), .. await FramesAsync(recorded, "message-follower", EtcdStreamKind.Others, follower, leader)]);
        }

        private static async Task<List<Wire.Message>> FramesAsync(RecordedEtcd recorded, string file, EtcdStreamKind kind, ulong from, ulong to)
        {
            using var stream = new MemoryStream(recorded.Read(file + ".frames"));
            var reader = new EtcdFrameReader(stream, kind, from, to, 1 << 20);
            var messages = new List<Wire.Message>();
            while (stream.Position < stream.Length)
            {
                if (await reader.ReadAsync(default) is { } message)
                {
                    messages.Add(message);
                }
            }

            return messages;
        }
    }
}
