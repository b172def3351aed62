using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Quotas;

/// <summary>Raises and clears this member's NOSPACE alarm. While any member has it, all members refuse writes that
/// add to the store.</summary>
internal sealed class QuotaAlarm(
    NodeContext node, ReplicatedStore store, StoreQuota quota, MemberCapacities capacities)
{
    /// <summary>The alarm is cleared automatically once a tenth of the quota is free. With less, the alarm of a busy
    /// cluster would toggle constantly.</summary>
    private const long FreeShare = 10;

    /// <summary>Live keys may need more than nine tenths. Then a compaction has to free this part.</summary>
    private const long FreedShare = 100;

    /// <summary>Sends one proposal at a time, because many callers can exceed the quota simultaneously.</summary>
    private readonly BackgroundTask _proposing = new(node.OnFault);

    /// <summary>The largest size of the store during the current alarm.</summary>
    private long _peakBytes;

    /// <summary>Called when the quota is exceeded.</summary>
    public void Raise()
    {
        if (!store.State.HasAlarm(node.MemberId, AlarmKind.NoSpace))
        {
            _proposing.Start(() => ProposeAsync(Command.NewAlarmRaise(node.MemberId, AlarmKind.NoSpace), isRaised: true));
        }
    }

    /// <summary>With automatic clearing: clears the alarm of this member, or of one that is down or removed,
    /// if space is available again.</summary>
    public void ClearIfSpace()
    {
        var state = store.State;
        if (!node.Options.QuotaAutoClear || state.Alarms.Count == 0)
        {
            _peakBytes = 0;
            return;
        }

        var (size, limit) = (state.SizeBytes, quota.LimitFor(state));
        _peakBytes = Math.Max(_peakBytes, size);
        var hasSpace = quota.Bytes == 0
            || size < limit - (limit / FreeShare)
            || size < Math.Min(limit, _peakBytes) - (limit / FreedShare);
        foreach (var (owner, kind) in state.Alarms)
        {
            if (hasSpace && kind == AlarmKind.NoSpace && (owner == node.MemberId || IsAbsent(state, owner)))
            {
                _proposing.Start(() => ProposeAsync(Command.NewAlarmClear(owner, kind), isRaised: false));
            }
        }
    }

    private bool IsAbsent(StoreState state, ulong member) =>
        state.RemovedMembers.Contains(member) || !capacities.IsConnected(member);

    private async Task ProposeAsync(Command command, bool isRaised)
    {
        try
        {
            var state = store.State;
            var disarm = node.Options.QuotaAutoClear ? "" : "; then run `kvctl alarm disarm`";
            var advice = quota.AdviceFor(state) + disarm;
            if (isRaised && quota.Effective.IsBoundByMemory(state))
            {
                node.Logger.MemoryExceeded(state.MemoryBytes, quota.Effective.MemoryBytes, advice);
            }
            else if (isRaised)
            {
                node.Logger.QuotaExceeded(state.SizeBytes, quota.LimitFor(state), advice);
            }

            await store.ProposeOwnAsync(command, CancellationToken.None);
            if (!isRaised)
            {
                node.Logger.QuotaRespected(store.State.SizeBytes, quota.Bytes);
            }
        }
        catch (EtcdException)
        {
            // No leader, or a timeout. The next refused write or the next check retries.
        }
    }
}
