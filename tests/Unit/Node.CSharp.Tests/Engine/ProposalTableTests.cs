// Each caller must receive the result of its own proposal exactly once.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class ProposalTableTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(7);

    [Fact]
    public async Task The_outcome_reaches_the_caller_once()
    {
        var table = new ProposalTable(HostServices.OfProcess, Timeout);
        var caller = table.Open(default, out var id).Task;
        var outcome = new Outcome(5, id, StoreError.None, new EmptyReply(2));

        table.Complete([outcome]);
        table.Fail(id, EtcdErrors.Timeout);

        Assert.Same(outcome, await caller);
        Assert.Equal((0, 0L), (table.Count, table.Failed));
    }

    [Fact]
    public void Proposals_that_fill_the_memory_leave_room_only_for_tiny_ones()
    {
        var table = new ProposalTable(HostServices.OfProcess, Timeout) { BytesMax = 10_000 };
        table.Open(default, out var first, bytes: 20_000);

        Assert.Throws<EtcdException>(() => table.Open(default, out _, bytes: 2_000));
        table.Open(default, out _, bytes: 100);
        table.Fail(first, EtcdErrors.Stopped);
        table.Open(default, out _, bytes: 2_000);
    }

    [Fact]
    public void Members_and_restarts_that_begin_at_the_same_moment_share_no_id()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        var ids = new HashSet<ulong>();
        for (var table = 0; table < 50; table++)
        {
            var proposals = new ProposalTable(HostServices.OfProcess with { Clock = clock }, Timeout);
            for (var i = 0; i < 100; i++)
            {
                proposals.Open(default, out var id);
                Assert.True(ids.Add(id));
            }
        }

        Assert.DoesNotContain(0UL, ids);
    }

    [Fact]
    public void Past_the_bound_callers_are_turned_away_and_those_who_wait_are_not_disturbed()
    {
        var table = new ProposalTable(HostServices.OfProcess, Timeout);
        for (var i = 0; i < ProposalTable.PendingMax; i++)
        {
            table.Open(default, out _);
        }

        var refusal = Assert.Throws<EtcdException>(() => table.Open(default, out _));
        Assert.Equal(EtcdErrors.TooManyRequests.Message, refusal.Message);
        Assert.Equal(ProposalTable.PendingMax, table.Count);
    }

    [Fact]
    public async Task A_caller_is_not_waited_for_from_the_moment_he_gives_up_whether_or_not_anybody_has_told_him()
    {
        var clock = new ManualClock();
        var table = new ProposalTable(HostServices.OfProcess with { Clock = clock }, Timeout);
        using var gone = new CancellationTokenSource();
        var patient = table.Open(default, out var patientId).Task;
        var hasty = table.Open(new CallToken(default).Within(TimeSpan.FromSeconds(1), clock), out var hastyId).Task;
        var leaving = table.Open(gone.Token, out var leavingId).Task;
        Assert.Equal((true, true, true), Waiting());

        clock.Advance(TimeSpan.FromSeconds(1));
        gone.Cancel();
        Assert.Equal((true, false, false), Waiting());
        clock.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal((false, false, false), Waiting());

        table.ExpireOverdue(() => EtcdErrors.Timeout);
        Assert.Equal(0, table.Count);
        Assert.Equal(EtcdErrors.Timeout.Message, await ErrorOf(patient));
        Assert.Equal(EtcdErrors.Timeout.Message, await ErrorOf(hasty));
        Assert.Equal(EtcdErrors.RequestCanceled.Message, await ErrorOf(leaving));

        (bool, bool, bool) Waiting() =>
            (table.IsWaiting(patientId, table.Now), table.IsWaiting(hastyId, table.Now), table.IsWaiting(leavingId, table.Now));

        static async Task<string> ErrorOf(ValueTask<Outcome> caller) =>
            (await Assert.ThrowsAsync<EtcdException>(() => caller.AsTask())).Message;
    }
}
