using System.Collections.Concurrent;
using Kv.Core.Raft;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Pipeline;

/// <param name="LeaderTerm">If not 0, append only while this member is the leader in this term. Otherwise a deposed
/// leader's lease expiries could be forwarded to its successor.</param>
/// <param name="IsValid">For such a proposal: called with the state that it would be appended to.</param>
internal readonly record struct LoopProposal(ReadOnlyMemory<byte> Payload, ulong LeaderTerm = 0, Func<RaftState, bool>? IsValid = null);

/// <summary>The Raft loop's input queue, with many writers and one reader. Proposals and messages are limited, so
/// overload causes errors or dropped messages instead of unbounded memory use.</summary>
internal sealed class Mailbox
{
    /// <summary>Maximum number of waiting peer messages. Further messages are dropped; Raft recovers from that.</summary>
    private const int MessagesMax = 16_384;

    private readonly ConcurrentQueue<Input> _inputs = new();
    private readonly ConcurrentQueue<LoopProposal> _proposals = new();
    private readonly ConcurrentQueue<MembershipProposal> _changes = new();
    private int _ticks;

    public WorkSignal Signal { get; } = new();

    /// <summary>Adds an input that must not be lost.</summary>
    public void Post(Input input)
    {
        _inputs.Enqueue(input);
        Wake();
    }

    /// <summary>Adds an input that is quick to process, and processes it on this thread if the loop is idle.</summary>
    public void PostAndRun(Input input)
    {
        _inputs.Enqueue(input);
        Signal.SetAndRun();
    }

    /// <summary>Adds a peer's message, or drops it if too many are waiting.</summary>
    public void PostMessage(Message message)
    {
        if (_inputs.Count >= MessagesMax)
        {
            return;
        }

        if (IsSoonDone(message.Body))
        {
            PostAndRun(Input.NewReceived(message));
        }
        else
        {
            Post(Input.NewReceived(message));
        }
    }

    /// <summary>Adds a proposal. The caller limits the number of pending proposals.</summary>
    /// <param name="runInline">Append the proposal immediately. Use this when few callers are waiting; otherwise the
    /// loop combines their proposals into one batch.</param>
    public void Propose(LoopProposal proposal, bool runInline)
    {
        _proposals.Enqueue(proposal);
        if (runInline)
        {
            Signal.SetAndRun();
        }
        else
        {
            Wake();
        }
    }

    public void Propose(MembershipProposal change)
    {
        _changes.Enqueue(change);
        Wake();
    }

    /// <summary>Counts a tick and processes it on this thread if the loop is idle.</summary>
    public void Tick()
    {
        Interlocked.Increment(ref _ticks);
        Signal.SetAndRun();
    }

    /// <summary>Wakes the loop without an input.</summary>
    public void Wake() => Signal.Set();

    /// <summary>Wakes the loop to start a read round, on this thread if the loop is idle.</summary>
    public void WakeForReads() => Signal.SetAndRun();

    public bool TryTake(out Input input) => _inputs.TryDequeue(out input!);

    public bool TryTakeProposal(out LoopProposal proposal) => _proposals.TryDequeue(out proposal);

    public bool TryTakeChange(out MembershipProposal change) => _changes.TryDequeue(out change!);

    public IReadOnlyCollection<LoopProposal> WaitingProposals => _proposals;

    // Messages that a caller is waiting for and that are quick to process.
    private static bool IsSoonDone(MessageBody body) => body switch
    {
        MessageBody.Append append => append.Entries.Length <= WorkSignal.FewEntries,
        MessageBody.Propose propose => propose.Payloads.Length <= WorkSignal.FewEntries,
        _ => body.IsAppendAccepted || body.IsHeartbeat || body.IsHeartbeatResponse
            || body.IsReadIndexRequest || body.IsReadIndexResponse,
    };

    /// <summary>Returns and resets the number of ticks since the last call.</summary>
    public int TakeTicks() => Interlocked.Exchange(ref _ticks, 0);
}
