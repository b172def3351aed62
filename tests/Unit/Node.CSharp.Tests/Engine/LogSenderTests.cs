using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Storage.Snapshots;
using Xunit;
using static Kv.Node.Tests.Storage.Log.WalFixture;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests how long the log is kept for followers that catch up. Simulated and real clusters test the transfer.</summary>
public sealed class LogSenderTests : IDisposable
{
    private readonly FaultDisk _disk = new();
    private readonly WriteAheadLog _log;
    private readonly SnapshotKeeper _snapshots;
    private readonly LogSender _sender;

    public LogSenderTests()
    {
        _log = Create(_disk, SmallSegments with { SegmentBytes = 4 << 10 });
        _log.Append(Batch(Entries(1, 1_000, dataBytes: 100)));
        _log.Flush(sync: true);
        var (node, writer) = (TestNode.Context(), new LogWriter(_log, new Mailbox(), send: null!, new NodeMetrics()));
        _snapshots = new SnapshotKeeper(node, SnapshotFixture.Store(_disk), writer, 0, 0);
        _sender = new LogSender(node, _log.Options, () => new(_disk, WalDirectory, writer.Written), _snapshots, network: null!, peers: null!, latest: null!);
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(1_000_000, 10UL)]
    [InlineData(100_000, 800UL)]
    [InlineData(0, 900UL)]
    public void The_log_is_kept_for_each_follower_until_it_takes_more_space_than_is_left(long free, ulong released)
    {
        _disk.Space = new DiskSpace(free, Size: 10_000_000);
        Begin(peer: 2, index: 10);
        Begin(peer: 3, index: 800);
        Begin(peer: 4, index: 950);

        Assert.Equal(released, _snapshots.Pins.ReleaseIndex(900, isDiskFull: false));
    }

    [Fact]
    public void No_log_is_kept_for_a_follower_whose_next_entry_is_gone()
    {
        _log.AppendSnapshotMark(Mark(500));
        _log.Release(500);
        Begin(peer: 2, index: 10);

        Assert.Equal(900UL, _snapshots.Pins.ReleaseIndex(900, isDiskFull: false));
    }

    [Fact]
    public async Task A_snapshot_deletes_the_kept_log_after_the_last_transfer()
    {
        var (replaced, newest) = (Begin(peer: 2, index: 10), Begin(peer: 2, index: 20));
        _sender.End(replaced);
        Assert.Equal(20UL, _snapshots.Pins.ReleaseIndex(900, isDiskFull: false));

        _sender.End(newest);

        Assert.Equal(900UL, _snapshots.Pins.ReleaseIndex(900, isDiskFull: false));
        var state = SnapshotFixture.State(3);
        _snapshots.OnApplied(new AppliedBatch(state, state, [], []), bytes: 0);
        await _snapshots.FinishAsync();
        Assert.Equal(3UL, _snapshots.OldestIndex);
    }

    [Theory]
    [InlineData(10UL, 5)]
    [InlineData(ulong.MaxValue, 1)]
    public async Task A_transfer_that_keeps_a_part_of_the_log_waits_five_minutes_for_its_follower(
        ulong kept, int requests)
    {
        var (follower, raft) = (new UnreachableFollower(), LeaderThatAwaitsASnapshot());
        var node = TestNode.Context(new NodeOptions { HeartbeatInterval = TimeSpan.Zero }, follower.Clock);
        var writer = new LogWriter(_log, new Mailbox(), send: null!, new NodeMetrics());
        var sender = new LogSender(
            node, _log.Options, () => new(_disk, WalDirectory, writer.Written), _snapshots, network: null!,
            follower, () => raft);
        var transfer = sender.Begin(new PeerAddress(2, []), term: 2);
        transfer.Pin.Index = kept;

        await sender.SendAsync(transfer).WaitAsync(Eventually.TimeLimit);

        Assert.Equal(requests, follower.Requests);
    }

    private static RaftState LeaderThatAwaitsASnapshot()
    {
        var mark = new SnapshotMark(500, 1, Configuration.OfVoters([1, 2]));
        var raft = RaftMachine.Restore(
            new RaftOptions(1, 10, 1, 1) { PreVote = false }, new HardState(1, 0, 500), mark, []);
        Input[] inputs =
        [
            Input.CampaignRequested, Input.NewPersisted(1), From(MessageBody.NewVoteResponse(true)),
            From(MessageBody.NewAppendRejected(500, 10, 1)),
        ];
        return inputs.Aggregate(raft, (state, input) => RaftMachine.Step(state, input, new StepOutput()));

        static Input From(MessageBody body) => Input.NewReceived(new Message(2, 1, 2, body));
    }

    private LogSender.Transfer Begin(ulong peer, ulong index)
    {
        var transfer = _sender.Begin(new PeerAddress(peer, []), term: 1);
        transfer.Pin.Index = index;
        return transfer;
    }

    /// <summary>Each request fails after a minute.</summary>
    private sealed class UnreachableFollower : IPeerRequests
    {
        public ManualClock Clock { get; } = new();

        public int Requests { get; private set; }

        public Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(
            PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
            where TQuery : class
            where TAnswer : class
        {
            Requests++;
            Clock.Advance(TimeSpan.FromMinutes(1));
            return Task.FromResult(new PeerReply<TAnswer>(PeerOutcome.Unreachable));
        }
    }
}
