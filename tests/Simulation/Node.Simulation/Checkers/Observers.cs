using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

/// <summary>The checkers that observe the members during a run. They must not affect the run.</summary>
internal sealed class Observers(World world)
{
    private readonly ElectionSafety _elections = new();
    private readonly PersistentState _persistent = new();
    private readonly LogMatching _logs = new();
    private readonly LeaderCompleteness _completeness = new();
    private readonly StateMachineSafety _states = new();

    public Ledger Ledger { get; } = new(world.Events);

    public AbandonedRequests AbandonedRequests { get; } = new(world);

    public SecretSafety Secrets { get; } = new();

    /// <summary>Null in a run without joins.</summary>
    public JoinSafety? Joins { get; } = world.Swarm.Joins ? new(world) : null;

    /// <summary>Null in a run without a wrong clock.</summary>
    public RetentionCheck? Retention { get; } = world.Swarm.WrongClockMember > 0 ? new(world) : null;

    /// <summary>The first violation.</summary>
    public Violation? Broken { get; private set; }

    public Statistics Statistics { get; } = new();

    /// <summary>Records a violation; the run ends at the next event.</summary>
    public void Break(Violation violation) => Broken ??= violation;

    /// <summary>Called when a process has loaded its data, before it runs.</summary>
    public void OnStarted(SimMember member, NodeEngine engine)
    {
        Statistics.Starts++;
        Guard(member, () =>
        {
            Joins?.OnStarted(member, engine.Context.ClusterId);
            _persistent.OnStarted(member, engine.Raft.State.Status.Term);
            _states.OnStarted(member, engine.Store.State);
            SecretSafety.OnState(member, engine.Store.State);
        });
        engine.Applier.Published += batch =>
        {
            OnPublished(member, engine.Leadership.Term, batch.After);
            Guard(() => _states.OnDecided(member, batch.Outcomes));
        };
    }

    public void OnStartFailed(SimMember member, Exception error) => Guard(() => RestartSafety.OnFailed(member, error));

    /// <summary>Called after a process has run.</summary>
    public void OnRan(SimMember member)
    {
        if (member.Engine is not { } engine || engine.Leadership.Leader != engine.Context.MemberId)
        {
            return;
        }

        AbandonedRequests.OnLeader(member, engine.Raft.State);
        if (_elections.IsNew(engine.Leadership.Term, engine.Context.MemberId))
        {
            Statistics.Elections++;
            world.Log(member, $"leads in term {engine.Leadership.Term}");
            Guard(() =>
            {
                _elections.OnLeader(member, engine);
                _completeness.OnLeader(member, engine.Raft.State.Status);
            });
        }
    }

    public void OnEnded(SimMember member)
    {
        Statistics.Ends++;
        world.Log(member, "is gone");
    }

    public void OnRemoved(SimMember member) => Statistics.Removals++;

    public void OnSend(SimMember member, Message message)
    {
        Statistics.Messages++;
        Guard(() => _persistent.OnSend(member, message));
        if (message.Body is MessageBody.Append append)
        {
            Guard(() => _logs.OnEntries(member, append.PreviousTerm, append.Entries));
        }
    }

    /// <summary>Checks that all members have the same state at the end.</summary>
    public void OnConverged(IReadOnlyList<SimMember> members)
    {
        foreach (var member in members)
        {
            Guard(member, () => _states.OnConverged(member));
            Guard(() => Secrets.OnConverged(member));
        }
    }

    private void OnPublished(SimMember member, ulong term, StoreState state)
    {
        Statistics.Published++;
        _completeness.OnApplied(term, state.AppliedIndex);
        world.Trace.Note((ulong)state.Revision ^ (state.AppliedIndex << 20) ^ ((ulong)member.Number << 56));
        Guard(member, () =>
        {
            Joins?.OnPublished(state);
            Ledger.OnPublished(state);
            Retention?.OnPublished(state);
            _states.OnPublished(member, state);
            SecretSafety.OnState(member, state);
        });
    }

    /// <summary>Runs a check that reads the member's values.</summary>
    private void Guard(SimMember member, Action check)
    {
        member.Disk.IsObserved = true;
        try
        {
            Guard(check);
        }
        catch (DamagedValueException damage)
        {
            Break(new Violation("values", $"{member.Name}: {damage.Message}"));
        }

        member.Disk.IsObserved = false;
    }

    /// <summary>Runs a check and records its violation.</summary>
    public void Guard(Action check)
    {
        try
        {
            check();
        }
        catch (Violation violation)
        {
            Break(violation);
        }
    }
}
