// A forwarded proposal or membership change can be delayed for a long time, for example in the socket of a suspended process or
// by a network failure. It therefore carries its caller's deadline, expressed in the leader's monotonic clock, and the leader
// drops expired requests before appending them. Nothing is forwarded until the leader's clock is known, shortly after connecting.
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Replication;

/// <summary>Converts caller deadlines between the clocks of this member and its peers.</summary>
internal sealed class CallerDeadlines(ProposalTable proposals, IPeerNetwork network, TimeProvider clock)
{
    /// <summary>This member's clock as reported to its peers.</summary>
    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Converts a caller's deadline to another member's clock. Null if that clock is not known yet, 0 if the
    /// member does not support deadlines.</summary>
    public ulong? ToClockOf(ulong member, CallToken caller) => network.ClockOf(member) switch
    {
        > 0 and var theirs => theirs + MillisecondsLeft(caller.Deadline),
        var other => other,
    };

    /// <summary>Returns a token for a caller at another member that expires at a deadline in this member's clock; 0
    /// means no deadline.</summary>
    public CallToken FromOwnClock(ulong deadline, CallToken token) =>
        deadline == 0 ? token : token.Within(TimeSpan.FromMilliseconds(deadline) - Now, clock);

    /// <summary>Adds the callers' deadlines to a message that forwards proposals.</summary>
    /// <returns>False if the receiver's clock is not known yet. The proposals must not be sent then.</returns>
    public bool TryAdd(ref Message message)
    {
        if (message.Body is not MessageBody.Propose { Kind: EntryKind.Normal } passed)
        {
            return true;
        }

        var clock = network.ClockOf(message.To);
        if (clock is not { } theirs)
        {
            return false;
        }

        if (theirs > 0)
        {
            var deadlines = Array.ConvertAll(
                passed.Payloads, payload => theirs + MillisecondsLeft(proposals.DeadlineOf(CommandCodec.RequestId(payload.Span))));
            message = With(message, passed, passed.Payloads, deadlines);
        }

        return true;
    }

    /// <summary>Removes proposals whose callers have given up from a received message.</summary>
    public Message RemoveExpired(Message message)
    {
        if (message.Body is not MessageBody.Propose { Deadlines: { Length: > 0 } deadlines } passed)
        {
            return message;
        }

        var now = (ulong)Now.TotalMilliseconds;
        var payloads = Array.TrueForAll(deadlines, deadline => deadline > now)
            ? passed.Payloads
            : [.. passed.Payloads.Where((_, i) => deadlines[i] > now)];
        return With(message, passed, payloads, []);
    }

    private static Message With(
        Message message, MessageBody.Propose passed, ReadOnlyMemory<byte>[] payloads, ulong[] deadlines) =>
        new(message.From, message.To, message.Term, MessageBody.NewPropose(passed.Kind, payloads, deadlines));

    private ulong MillisecondsLeft(long deadline) =>
        (ulong)Math.Max(0, clock.GetElapsedTime(clock.GetTimestamp(), deadline).TotalMilliseconds);
}
