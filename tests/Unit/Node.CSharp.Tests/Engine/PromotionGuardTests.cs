using Kv.Core.Raft;
using Kv.Node.Engine.Pipeline;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class PromotionGuardTests
{
    /// <summary>The part of the log that a leader requires before it promotes a learner.</summary>
    private const double ReadyPart = 0.9;

    [Fact]
    public void A_learner_does_not_confirm_enough_for_a_promotion_until_its_data_has_matched()
    {
        var (confirmed, hasMatched) = (new List<ulong>(), false);
        var guard = new PromotionGuard(message => confirmed.Add(((MessageBody.AppendAccepted)message.Body).Match)) { IsActive = () => !hasMatched };

        // The leader has 1,000 entries, and sends 100 at a time.
        for (ulong last = 100; last <= 1_000; last += 100)
        {
            guard.Received(new Message(1, 2, 3, MessageBody.NewAppend(last - 100, 3, [], 1_000)));
            guard.Send(new Message(2, 1, 3, MessageBody.NewAppendAccepted(last)));
        }

        Assert.Equal([100, 200, 300, 400, 500, 600, 700, 800], confirmed);
        Assert.True(confirmed[^1] < 1_000 * ReadyPart);
        hasMatched = true;
        guard.Send(new Message(2, 1, 3, MessageBody.NewAppendAccepted(1_000)));
        Assert.Equal(1_000UL, confirmed[^1]);
    }
}
