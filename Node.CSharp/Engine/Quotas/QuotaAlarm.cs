using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Quotas;

/// <summary>Raises and clears this member's NOSPACE alarm. While any member has it, all members refuse writes that
/// add to the store.</summary>
internal sealed class QuotaAlarm(NodeContext node, ReplicatedStore store, StoreQuota quota)
{
    /// <summary>The alarm is cleared automatically once a tenth of the quota is free. With less, the alarm of a busy
    /// cluster would toggle constantly.</summary>
    private const long FreeShare = 10;

    /// <summary>Sends one proposal at a time, because many callers can exceed the quota simultaneously.</summary>
    private readonly BackgroundTask _proposing = new(node.OnFault);

    /// <summary>Called when the quota is exceeded.</summary>
    public void Raise()
    {
        if (!store.State.HasAlarm(node.MemberId, AlarmKind.NoSpace))
        {
            _proposing.Start(() => ProposeAsync(Command.NewAlarmRaise(node.MemberId, AlarmKind.NoSpace), isRaised: true));
        }
    }

    /// <summary>Clears the alarm of this member, or of a removed one, if automatic clearing is enabled and space is available again.</summary>
    public void ClearIfRoom()
    {
        var state = store.State;
        if (node.Options.QuotaAutoClear
            && state.RemovedMembers.Prepend(node.MemberId).FirstOrDefault(id => state.HasAlarm(id, AlarmKind.NoSpace)) is var owner and not 0
            && (quota.Bytes == 0 || state.SizeBytes < quota.LimitFor(state) - quota.LimitFor(state) / FreeShare))
        {
            _proposing.Start(() => ProposeAsync(Command.NewAlarmClear(owner, AlarmKind.NoSpace), isRaised: false));
        }
    }

    private async Task ProposeAsync(Command command, bool isRaised)
    {
        try
        {
            var state = store.State;
            if (isRaised && quota.Effective.IsBoundByMemory(state))
            {
                node.Logger.MemoryExceeded(state.MemoryBytes, quota.Effective.MemoryBytes);
            }
            else if (isRaised)
            {
                node.Logger.QuotaExceeded(state.SizeBytes, quota.LimitFor(state));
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
