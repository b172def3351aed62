using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Recording;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Replication;

/// <summary>Owns the Raft state and is the only reader of the <see cref="Mailbox"/>. Passes inputs to the core and its effects to the
/// components that execute them. Never waits for the disk, the network or a caller.</summary>
internal sealed class RaftLoop : IWork, IEffectSink
{
    /// <summary>Maximum number of proposals appended in one step. The rest follow in the next step.</summary>
    private const int ProposalsMax = 2_048;

    /// <summary>Maximum number of missed ticks to process after a delay. A process that resumes after a suspension
    /// must not depose the leader immediately.</summary>
    private const int CatchUpTicksMax = 3;

    private readonly NodeContext _node;
    private readonly Mailbox _mailbox;
    private readonly ProposalTable _proposals;
    private readonly ReadGate _reads;
    private readonly LogWriter _log;
    private readonly Applier _applier;
    private readonly SnapshotExchange _snapshots;
    private readonly IPeerNetwork _network;
    private readonly PromotionGuard _guard;
    private readonly Leadership _leadership;
    private readonly CallerDeadlines _deadlines;
    private readonly StaleProposals _stale;
    private readonly LostChanges _lost;
    private readonly StepOutput _output = new();
    private readonly List<ReadOnlyMemory<byte>> _batch = [];
    private readonly List<LoopProposal> _leaderOnly = [];
    private readonly List<ReadOnlyMemory<byte>> _held = [];
    private RaftState _state;
    private ulong _lastLeaseChange;
    private bool _isLeaderOnly;
    private bool _hasHeardLeader;

    public RaftLoop(
        NodeContext node, RaftState state, PipelineSubsystem pipeline, SnapshotExchange snapshots, IPeerNetwork network, Leadership leadership)
    {
        (_node, _state, _snapshots, _network, _leadership) = (node, state, snapshots, network, leadership);
        (_mailbox, _proposals, _reads) = (pipeline.Mailbox, pipeline.Proposals, pipeline.Reads);
        (_log, _applier, _guard) = (pipeline.Log, pipeline.Applier, pipeline.Guard);
        _deadlines = new CallerDeadlines(_proposals, network, node.Clock);
        _stale = new StaleProposals(_proposals);
        _lost = new LostChanges(node, _proposals, _mailbox);
        leadership.SetConfiguration(_applier.State.Configuration);
    }

    /// <summary>The state after the last step. Can be read from any thread.</summary>
    public RaftState State => Volatile.Read(ref _state);

    /// <summary>The last entry that this member appended as the leader and that may grant or end a lease.</summary>
    public ulong LastLeaseChange => Volatile.Read(ref _lastLeaseChange);

    public WorkSignal Signal => _mailbox.Signal;

    /// <summary>Processes all queued inputs.</summary>
    public void RunOnce()
    {
        _node.Recorder?.BeginIteration(_state);
        var ticks = Math.Min(_mailbox.TakeTicks(), CatchUpTicksMax);
        for (var i = 0; i < ticks; i++)
        {
            Step(Input.Tick);
            OnTick();
        }

        if (ticks > 0)
        {
            var isLeader = _state.Status.Role == Role.Leader;
            _node.Heartbeats.Beat(isLeader, isLeader || _hasHeardLeader);
            _hasHeardLeader = false;
        }

        while (_mailbox.TryTake(out var input))
        {
            Step(input is Input.Received received ? Prepare(received) : input);
        }

        while (TakeProposals())
        {
            if (_batch.Count > 0)
            {
                Step(Input.NewProposed(_batch.ToArray()));
            }

            if (_leaderOnly.Count > 0)
            {
                ProposeAsLeader();
            }
        }

        while (_mailbox.TryTakeChange(out var change))
        {
            ProposeChange(change);
        }

        if (_reads.TryStartRound() is var context and not 0)
        {
            Step(Input.NewReadRequested(context));
        }
    }

    public void Persist(PersistBatch batch)
    {
        if (_leadership.IsHere)
        {
            Volatile.Write(ref _lastLeaseChange, LeaseAuthority.LastChange(_lastLeaseChange, batch.Entries));
        }

        // A step reports a change of leadership only after its entries.
        if (_node.AppendTimes is { } times && batch.Entries is [.., var last])
        {
            times.Note(batch.Entries, isLeader: _state.LeadsIn(last.Term));
        }

        _log.Enqueue(batch);
    }

    public void Send(Message message)
    {
        if (_node.Policy.DeliveryOf(_applier.State, _network, message) is var delivery and not Delivery.Send)
        {
            if (delivery == Delivery.SnapshotInstead)
            {
                _snapshots.SendInstead(message.To, message.Term, _applier.State);
            }
        }
        else if (_deadlines.TryAdd(ref message))
        {
            _guard.Send(message);
            if (message.Body is MessageBody.Propose { Kind: EntryKind.Normal } forwarded)
            {
                _lost.OnForwarded(forwarded.Payloads);
            }
        }
        else
        {
            RefuseProposals(((MessageBody.Propose)message.Body).Payloads, Refusal.NoLeader);
        }
    }

    public void Apply(Entry[] entries) => _applier.Enqueue(entries);

    public void ReleaseRead(ulong context, ulong index) => _reads.Release(context, index, _applier);

    public void RefuseRead(ulong context, Refusal reason) => _reads.Refuse(context);

    /// <summary>Without a leader, proposals wait until one is elected or their caller gives up, as in etcd. Proposals
    /// that only this leader may append fail immediately, as do proposals refused for any other reason.</summary>
    public void RefuseProposals(ReadOnlyMemory<byte>[] payloads, Refusal reason)
    {
        foreach (var payload in payloads)
        {
            switch (reason)
            {
                case Refusal.NoLeader or Refusal.Transferring when _isLeaderOnly:
                    _proposals.Fail(CommandCodec.RequestId(payload.Span), EtcdErrors.LeaderChanged);
                    break;
                case Refusal.NoLeader or Refusal.Transferring:
                    _held.Add(payload);
                    break;
                case Refusal.Overloaded:
                    _proposals.Fail(CommandCodec.RequestId(payload.Span), EtcdErrors.TooManyRequests);
                    break;
                default:
                    _proposals.Fail(CommandCodec.RequestId(payload.Span), EtcdErrors.Stopped);
                    break;
            }
        }
    }

    public void RefuseConfiguration(ConfigurationChange change, Refusal reason) =>
        _proposals.Fail(
            change.Context.IsEmpty ? 0 : CommandCodec.RequestId(change.Context.Span),
            new ChangeRefusedException(reason));

    public void SendSnapshot(ulong peer, ulong term) => _snapshots.Send(peer, term, _applier.State);

    public void RestoreSnapshot(SnapshotMark mark) => _applier.Enqueue(_snapshots.Received(mark));

    public void LeadershipChanged(Role role, ulong term, ulong leader) => _leadership.Set(role, term, leader);

    public void ConfigurationChanged(Configuration configuration) => _leadership.SetConfiguration(configuration);

    private void ProposeAsLeader()
    {
        var byValidity = _leaderOnly.ToLookup(proposal => proposal.IsValid?.Invoke(_state) ?? true, proposal => proposal.Payload);
        foreach (var outdated in byValidity[false])
        {
            _proposals.Fail(CommandCodec.RequestId(outdated.Span), EtcdErrors.LeaseNotFound);
        }

        if (byValidity.Contains(true))
        {
            _isLeaderOnly = true;
            Step(Input.NewProposed([.. byValidity[true]]));
            _isLeaderOnly = false;
        }
    }

    /// <summary>Appends a membership change, or forwards it to the leader.</summary>
    private void ProposeChange(MembershipProposal proposal)
    {
        if (!_proposals.IsWaiting(proposal.Id, _proposals.Now))
        {
            return;
        }

        var state = _applier.State;
        if (MembershipRules.MayPropose(state, _state, proposal.Checked, proposal.MayPass))
        {
            Step(Input.NewConfigurationProposed(_node.Policy.EncodeChange(state, proposal.Id, proposal.Change)));
        }
        else
        {
            _proposals.Fail(proposal.Id, new ChangeRefusedException(Refusal.ChangePending));
        }
    }

    private Input Prepare(Input.Received received)
    {
        if (_state.HasLostEntries(received.Message))
        {
            _node.OnFault(new OutdatedDataException(
                $"the log in {DataDirectory.Log(_node.Options)} ends at index {_state.Status.LastIndex}, but member {_node.MemberId:x} has confirmed "
                + "later entries: the data was restored from an older copy, or the disk has lost writes. Move "
                + $"{DataDirectory.Describe(_node.Options)} away, and "
                + (_node.Options.Joins ? "start this node, which then joins again" : "remove this member from the cluster and add it again")));
        }

        var message = RefusedChanges.Mark(_applier.State, _state, _deadlines.RemoveExpired(received.Message), _node.Options.MaxLearners);
        return ReferenceEquals(message, received.Message) ? received : Input.NewReceived(message);
    }

    private void Step(Input input)
    {
        RaftState next;
        var before = _state;
        try
        {
            next = RaftMachine.Step(before, input, _output);
        }
        catch (Exception fault)
        {
            _node.Recorder?.Failed(input, fault);
            throw;
        }

        _node.Recorder?.Stepped(input, next, _output);
        Volatile.Write(ref _state, next);
        var (led, term) = (_leadership.Leader, _leadership.Term);
        _output.Drain(this);
        if (input is Input.Received received)
        {
            if (received.Message.Body is MessageBody.InstallSnapshot install)
            {
                _snapshots.Forget(install.Mark);
            }

            _hasHeardLeader |= received.Message.From == led;
            if (received.Message.Body.IsTimeoutNow)
            {
                _leadership.Asked(received.Message.Term);
            }
        }

        var isChanged = _leadership.Leader != led || _leadership.Term != term;
        if (isChanged || (input is Input.PeerUnreachable { Peer: var lost } && lost == led))
        {
            _leadership.History.Add(before, input);
        }

        if (isChanged && next.Resignations > before.Resignations)
        {
            _node.Logger.Resigned();
        }

        if (isChanged && _leadership.Leader != 0)
        {
            OnNewLeader();
        }
    }

    private void OnNewLeader()
    {
        _node.Heartbeats.Led();
        _stale.OnLeader(
            _leadership.Term,
            _held.Concat(_mailbox.WaitingProposals.Select(p => p.Payload)).Select(p => CommandCodec.RequestId(p.Span)));
        ReproposeHeld();
    }

    private void OnTick()
    {
        if (_state.ProgressReport(_node.Arrivals.Take()) is { } report && _network.IsOfEtcd(report.To) is false)
        {
            _network.Send(report);
        }

        _stale.Decide(_applier.State.AppliedTerm);
        _lost.Tick();
        if (_held.Count > 0)
        {
            ReproposeHeld();
        }

        if (_reads.Tick() is var context and not 0)
        {
            Step(Input.NewReadRequested(context));
        }
    }

    private bool TakeProposals()
    {
        _batch.Clear();
        _leaderOnly.Clear();
        var now = 0L;
        while (_batch.Count + _leaderOnly.Count < ProposalsMax && _mailbox.TryTakeProposal(out var proposal))
        {
            now = now == 0 ? _proposals.Now : now;
            if (!IsWanted(proposal.Payload, now))
            {
                continue;
            }

            if (proposal.LeaderTerm == 0)
            {
                _batch.Add(proposal.Payload);
            }
            else if (_state.LeadsIn(proposal.LeaderTerm))
            {
                _leaderOnly.Add(proposal);
            }
            else
            {
                _proposals.Fail(CommandCodec.RequestId(proposal.Payload.Span), EtcdErrors.LeaderChanged);
            }
        }

        return _batch.Count + _leaderOnly.Count > 0;
    }

    /// <summary>True if the caller is still waiting or the proposal never had one. A write must not be made after its
    /// caller has given up.</summary>
    private bool IsWanted(ReadOnlyMemory<byte> payload, long now) =>
        CommandCodec.RequestId(payload.Span) is var id && (id == 0 || _proposals.IsWaiting(id, now));

    private void ReproposeHeld()
    {
        var now = _proposals.Now;
        _held.RemoveAll(payload => !IsWanted(payload, now));
        if (_held.Count == 0 || _leadership.Leader == 0)
        {
            return;
        }

        var again = _held.ToArray();
        _held.Clear();
        Step(Input.NewProposed(again));
    }
}
