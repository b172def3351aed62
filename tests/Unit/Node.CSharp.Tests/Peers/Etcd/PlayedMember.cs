using System.Globalization;
using Harness;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Peers.Etcd;
using Xunit;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Tests.Peers.Etcd;

/// <summary>The Raft core and the store of a member that takes the place of a recorded etcd member. It writes and applies
/// immediately, and compares its data with that of etcd at every recorded index.</summary>
internal sealed class PlayedMember : IEffectSink
{
    private const int LearnersMax = 1;

    private readonly StepOutput _output = new();
    private readonly Queue<Input> _reports = new();
    private readonly Dictionary<ulong, (long Revision, long Compacted, uint Hash)> _marks;

    /// <param name="id">The id of the replaced member.</param>
    /// <param name="last">The last log entry that it has. All entries up to it are applied.</param>
    /// <param name="term">The term after which it continues.</param>
    public PlayedMember(string release, RecordedEtcd recorded, ulong id, ulong last, ulong term)
    {
        var expected = recorded.ReadExpected();
        _marks = expected.GetProperty("marks").EnumerateArray().ToDictionary(
            mark => mark[0].GetUInt64(), mark => (mark[1].GetInt64(), mark[2].GetInt64(), mark[3].GetUInt32()));
        State = Replay(release, recorded, recorded.ReadLog().Take((int)last));
        Raft = RaftMachine.Restore(new RaftOptions(id, 10, 1, 1), new HardState(term, 0, last), State.Mark, []);
    }

    public StoreState State { get; private set; }

    public RaftState Raft { get; private set; }

    /// <summary>Messages to other members.</summary>
    public List<Message> Sent { get; } = [];

    /// <summary>The number of indexes at which the data was compared.</summary>
    public int Compared { get; private set; }

    /// <summary>Applies recorded log entries.</summary>
    public static StoreState Replay(string release, RecordedEtcd recorded, IEnumerable<WalEntry> entries)
    {
        var expected = recorded.ReadExpected();
        var (cluster, learnersMax) = (expected.GetProperty("clusterId").GetString()!, expected.GetProperty("maxLearners").GetInt32());
        var state = StoreState.CreateJoining(
            ulong.Parse(cluster, NumberStyles.HexNumber, CultureInfo.InvariantCulture), [], new EtcdRules(release, 2));
        foreach (var entry in entries)
        {
            var isRefused = entry.IsChange && EtcdEntry.IsRefused(state, [], entry.Data, learnersMax);
            state = StoreMachine.Apply(state, [EtcdEntry.Import(entry.Index, entry.Term, entry.IsChange, entry.Data, isRefused)], []);
        }

        return state;
    }

    /// <summary>Handles a message as the node does.</summary>
    public void Receive(Wire.Message wire)
    {
        var message = EtcdMessages.FromEtcd(wire);
        Assert.NotNull(message);
        Step(Input.NewReceived(RefusedChanges.Mark(State, Raft, message, LearnersMax)));
    }

    public void Step(Input input)
    {
        _reports.Enqueue(input);
        while (_reports.TryDequeue(out var next))
        {
            Raft = RaftMachine.Step(Raft, next, _output);
            _output.Drain(this);
        }
    }

    public void Persist(PersistBatch batch)
    {
        Sent.AddRange(batch.Messages);
        _reports.Enqueue(Input.NewPersisted(batch.Sequence));
    }

    public void Send(Message message) => Sent.Add(message);

    public void Apply(Entry[] entries)
    {
        foreach (var entry in entries)
        {
            State = StoreMachine.Apply(State, [entry], []);
            if (_marks.TryGetValue(entry.Index, out var mark))
            {
                var (_, hash, compacted, revision) = State.HashKv(0);
                Assert.Equal(mark, (revision, compacted, hash));
                Compared++;
            }
        }

        _reports.Enqueue(Input.NewApplied(entries[^1].Index));
    }

    public void RefuseProposals(ReadOnlyMemory<byte>[] payloads, Refusal reason) => Assert.Fail($"proposal refused: {reason}");

    public void RefuseConfiguration(ConfigurationChange change, Refusal reason) => Assert.Fail($"membership change refused: {reason}");

    public void SendSnapshot(ulong peer, ulong term)
    {
        // The third member was not recorded, and may lack entries.
    }

    public void RestoreSnapshot(SnapshotMark mark) => Assert.Fail("no snapshot was recorded for this member");

    public void ReleaseRead(ulong context, ulong index)
    {
    }

    public void RefuseRead(ulong context, Refusal reason)
    {
    }

    public void LeadershipChanged(Role role, ulong term, ulong leader)
    {
    }

    public void ConfigurationChanged(Configuration configuration)
    {
    }
}
