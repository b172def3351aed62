using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>Finds forwarded changes that a broken connection has lost, or that the leader has dropped. Their
/// timeout allows for a slow link, and so can last for minutes. While such a change is waiting, an empty
/// write follows it once per election timeout. The stream keeps the order, so if that write is applied first,
/// the change is lost and not merely slow. Used only by the Raft loop.</summary>
internal sealed class LostChanges(NodeContext node, ProposalTable proposals, Mailbox mailbox)
{
    /// <summary>The timeout of a smaller change is at most a second longer than that of a put.</summary>
    private const double BytesMin = ChangeLimits.BytesPerSecondMin;

    /// <summary>A transaction, because renewals wait for commands that may affect leases, and would then also
    /// wait for the change.</summary>
    private static readonly Command Marker = Command.NewTxn(new TxnRequest([], [], []));

    private readonly List<ulong> _ids = [];
    private int _ticks;

    /// <summary>Called after proposals were passed to the network.</summary>
    public void OnForwarded(ReadOnlyMemory<byte>[] payloads)
    {
        foreach (var payload in payloads)
        {
            if (payload.Length > BytesMin && CommandCodec.IsChange(payload))
            {
                _ids.Add(CommandCodec.RequestId(payload.Span));
            }
        }
    }

    public void Tick()
    {
        _ids.RemoveAll(id => !proposals.IsWaiting(id, proposals.Now));
        _ticks = _ids.Count == 0 ? 0 : _ticks + 1;
        if (_ticks >= node.Options.ElectionTicks)
        {
            _ticks = 0;
            ulong[] earlier = [.. _ids];
            _ = node.RunInBackground(() => FailOvertakenAsync(earlier));
        }
    }

    private async Task FailOvertakenAsync(ulong[] earlier)
    {
        try
        {
            var applied = proposals.Open(default, out var id).Task;
            mailbox.Propose(new LoopProposal(CommandCodec.Encode(id, Marker, Caller.Node)), runInline: false);
            await applied;
        }
        catch (EtcdException)
        {
            // The marker is slow or lost as well, which proves nothing. The next one is already due.
            return;
        }

        foreach (var id in earlier)
        {
            proposals.Fail(id, EtcdErrors.TimeoutDueToConnectionLost);
        }
    }
}
