using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class ReadGateTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    [Fact]
    public void A_late_response_completes_the_read()
    {
        var (mailbox, clock, timeout) = (new Mailbox(), new ManualClock(), TimeSpan.FromSeconds(5));
        var host = HostServices.OfProcess with { Clock = clock };
        var reads = new ReadGate(mailbox, host, timeout, slowAfter: TimeSpan.FromMilliseconds(500));
        var read = reads.JoinAsync();
        var context = reads.TryStartRound();

        clock.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(0UL, reads.Tick());
        reads.Release(context, 0, new Applier(TestNode.Context(), StoreState.Create(1, []), mailbox, new ProposalTable(host, timeout), reads));

        Assert.True(read.IsCompletedSuccessfully);
        Assert.Equal(1, reads.Slow);
    }

    [Fact]
    public void A_reader_that_arrives_during_a_round_is_not_released_by_that_round()
    {
        var (reads, applier) = Start(new ManualClock());
        var earlier = reads.JoinAsync();
        var context = reads.TryStartRound();
        var later = reads.JoinAsync();
        Assert.Equal(0UL, reads.TryStartRound());

        reads.Release(context, 0, applier);
        var next = reads.TryStartRound();
        reads.Release(context, 0, applier);

        Assert.Equal((true, false), (earlier.IsCompletedSuccessfully, later.IsCompleted));
        reads.Release(next, 0, applier);
        Assert.True(later.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task The_first_reader_continues_on_the_confirming_thread_after_its_current_work()
    {
        var (reads, applier) = Start(new ManualClock());
        var (first, second) = (reads.JoinAsync(resumesInline: true), reads.JoinAsync(resumesInline: true));
        var thread = first.ContinueWith(
            _ => Environment.CurrentManagedThreadId,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        var context = reads.TryStartRound();

        DeferredWork.Within(
            _ =>
            {
                reads.Release(context, 0, applier);
                Assert.Equal((false, true), (first.IsCompleted, second.IsCompletedSuccessfully));
            },
            null);

        Assert.True(first.IsCompletedSuccessfully && thread.IsCompleted);
        Assert.Equal(Environment.CurrentManagedThreadId, await thread);
    }

    [Fact]
    public async Task An_inline_reader_fails_if_the_node_stops_before_or_after_it_arrives()
    {
        var (reads, _) = Start(new ManualClock());
        var earlier = reads.JoinAsync(resumesInline: true);
        reads.TryStartRound();

        reads.FailAll(EtcdErrors.Stopped);
        var later = reads.JoinAsync(resumesInline: true);

        await Assert.ThrowsAsync<EtcdException>(() => earlier.WaitAsync(Eventually.TimeLimit));
        await Assert.ThrowsAsync<EtcdException>(() => later.WaitAsync(Eventually.TimeLimit));
    }

    [Fact]
    public void The_response_to_a_round_that_timed_out_releases_no_later_read_or_renewal()
    {
        var clock = new ManualClock();
        var (reads, applier) = Start(clock);
        var abandoned = reads.JoinAsync();
        var context = reads.TryStartRound();
        clock.Advance(Timeout);
        reads.Tick();
        Assert.NotNull(abandoned.Exception);
        var (read, renewal) = (reads.JoinAsync(), reads.ConfirmAsync(() => true));
        var next = reads.TryStartRound();

        reads.Release(context, 0, applier);

        Assert.Equal((false, false), (read.IsCompleted, renewal.IsCompleted));
        reads.Release(next, 0, applier);
        Assert.True(read.IsCompletedSuccessfully);
    }

    [Fact]
    public void The_response_to_an_earlier_process_releases_no_read_even_if_the_clock_has_not_advanced()
    {
        var clock = new ManualClock();
        var (before, _) = Start(clock);
        _ = before.JoinAsync();
        var context = before.TryStartRound();
        var (restarted, applier) = Start(clock);
        var read = restarted.JoinAsync();
        var next = restarted.TryStartRound();

        restarted.Release(context, 0, applier);

        Assert.False(read.IsCompleted);
        restarted.Release(next, 0, applier);
        Assert.True(read.IsCompletedSuccessfully);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void A_read_ends_if_its_index_is_applied_just_when_the_quorum_answers()
    {
        const int Rounds = 10_000;
        var (mailbox, timeout) = (new Mailbox(), TimeSpan.FromSeconds(5));
        var reads = new ReadGate(mailbox, HostServices.OfProcess, timeout, timeout);
        var proposals = new ProposalTable(HostServices.OfProcess, timeout);
        var applier = new Applier(
            TestNode.Context(), StoreState.Create(1, []), mailbox, proposals, reads);
        var put = CommandCodec.Encode(0, Command.NewPut(new PutRequest("k"u8.ToArray(), new byte[1], 0)));
        using var together = new Barrier(2);
        var applying = new Thread(() =>
        {
            for (var i = 1; i <= Rounds; i++)
            {
                applier.Enqueue([new Entry((ulong)i, 1, EntryKind.Normal, put)]);
                together.SignalAndWait();
                applier.RunOnce();
                together.SignalAndWait();
            }
        });
        applying.Start();

        var missed = 0;
        for (var i = 1; i <= Rounds; i++)
        {
            var read = reads.JoinAsync();
            var context = reads.TryStartRound();
            together.SignalAndWait();
            Thread.SpinWait(i % 500);
            reads.Release(context, (ulong)i, applier);
            together.SignalAndWait();
            missed += read.IsCompleted ? 0 : 1;
        }

        applying.Join();
        Assert.Equal(0, missed);
    }

    private static (ReadGate Reads, Applier Applier) Start(TimeProvider clock)
    {
        var (mailbox, host) = (new Mailbox(), HostServices.OfProcess with { Clock = clock });
        var reads = new ReadGate(mailbox, host, Timeout, slowAfter: Timeout);
        var proposals = new ProposalTable(host, Timeout);
        return (reads, new Applier(TestNode.Context(), StoreState.Create(1, []), mailbox, proposals, reads));
    }
}
