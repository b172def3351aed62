using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class StaleProposalsTests
{
    [Fact]
    public async Task A_write_fails_with_its_leader_but_not_when_that_was_only_silent()
    {
        var proposals = new ProposalTable(HostServices.OfProcess, Eventually.TimeLimit);
        var stale = new StaleProposals(proposals);
        stale.OnLeader(term: 3, untouched: []);
        var write = proposals.Open(default, out _).Task.AsTask();

        stale.OnLeader(term: 3, untouched: []);
        stale.Decide(appliedTerm: 3);
        stale.OnLeader(term: 4, untouched: []);
        stale.Decide(appliedTerm: 3);
        Assert.Equal(1, proposals.Count);

        stale.Decide(appliedTerm: 4);
        Assert.Equal(EtcdErrors.TimeoutDueToLeaderFail.Message, (await Assert.ThrowsAsync<EtcdException>(() => write)).Message);
    }
}
