using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Core.V2;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Node.Engine.Replication;

/// <summary>Provides the applied state, proposals and linearizable reads to services and engine components.
/// Thread-safe.</summary>
internal sealed class ReplicatedStore(
    NodeContext node, StoreQuota quota, Mailbox mailbox, ProposalTable proposals, ReadGate reads, Applier applier, ValueSubsystem values,
    LogWriter log, RaftLoop loop, ClusterClock clock)
{
    /// <summary>If fewer callers than this are waiting, a proposal is appended on the caller's thread.</summary>
    private const int FewCallers = 4;

    private volatile bool _isStopped;

    /// <summary>The latest applied state. Reading it costs one volatile read.</summary>
    public StoreState State => applier.State;

    /// <summary>Loads the values that states have in files.</summary>
    public ValueReader Values => applier.Values;

    /// <summary>Index of the last log entry recovered at startup.</summary>
    public ulong RecoveredIndex => applier.RecoveredIndex;

    /// <summary>Raised when a write is refused because it would exceed the quota.</summary>
    public event Action? QuotaExceeded;

    /// <summary>Raised when a write is refused because a part of the store may not grow by its
    /// cost.</summary>
    public event Action<StorePart, long>? PartRefused;

    /// <summary>True if the node is stopping and accepts no proposals or reads.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>True if this member is the only voter and its state is current, so no quorum check is needed.</summary>
    public bool IsSole => !_isStopped && loop.State.MayReadAlone(State.AppliedIndex);

    /// <summary>True if the process was suspended and may still be reading requests that arrived during that time.</summary>
    public bool IsResuming => node.Heartbeats.SuspendedFor > TimeSpan.Zero;

    /// <summary>This member's size, limits and disk space, for other members.</summary>
    public StoreCapacity Capacity => quota.CapacityOf(State) with
    {
        Spare = IsLogFull ? -1 : values.Reserve.Spare,
        SegmentBytes = values.Reserve.SegmentBytes,
        IsDedicated = values.Reserve.IsDedicated,
        IsSpent = IsLogFull || values.Reserve.IsSpent,
    };

    /// <summary>The member whose disk makes writes that add data fail; null if there is none.</summary>
    public string? FullMember => quota.FullMember;

    public ChangeMemory ChangeMemory => quota.ChangeMemory;

    /// <summary>True if this member falls behind to keep the space that it needs to recover.</summary>
    public bool DeclinesEntries => values.Reserve.IsSpent && !quota.IsNeeded;

    /// <summary>A leader cannot decline entries, so it has to leave earlier.</summary>
    public bool IsTooFullToLead =>
        DeclinesEntries
        || (values.Reserve.IsOverrun && !quota.IsNeeded)
        || (values.Reserve.IsFull && quota.Cluster.HasOtherMajority);

    /// <summary>True if this member's disk keeps it from returning the results of writes, while the other
    /// voters have room. Its clients must then use another member.</summary>
    public bool TurnsClientsAway =>
        IsLeftBehind || (log.Shortage is not null && quota.Cluster.HasOtherMajority);

    /// <summary>True if the other voters continue without this member, because of its disk.</summary>
    private bool IsLeftBehind =>
        (values.Reserve.IsExhausted || quota.HasMissedEntries) && quota.Cluster.HasOtherMajority;

    private bool IsLogFull => log.Shortage is { IsOutOfSpace: true };

    private bool IsDiskFull => quota.FullMember is not null;

    /// <summary>True if a disk has to free space, or to report again, before the store may grow.</summary>
    private bool AwaitsSpace => State.SizeBytes > quota.Cluster.AdmittedBytes;

    /// <summary>Returns a token with a timeout for a request that was just read. If the caller may have given up
    /// while the process was suspended, the timeout starts at the suspension.</summary>
    public CallToken TokenWithin(TimeSpan timeout, CallToken caller) =>
        caller.Within(timeout - node.Heartbeats.SuspendedSince(caller.HeardAt), node.Clock);

    /// <summary>Returns the token of a caller that disconnects when it gives up. After a suspension, requests are
    /// read before disconnects are detected, so this waits briefly for them.</summary>
    /// <exception cref="OperationCanceledException">The caller has disconnected.</exception>
    public async ValueTask<CallToken> HearCallerAsync(CancellationToken gone)
    {
        if (IsResuming)
        {
            await node.PauseAsync(gone);
        }

        return new CallToken(gone) { HeardAt = node.Clock.GetTimestamp() };
    }

    /// <inheritdoc cref="ProposeAsync(Command, Caller, long, CallToken)"/>
    public ValueTask<Outcome> ProposeAsync(Command command, Caller caller, CallToken token) =>
        ProposeAsync(command, caller, cost: 0, token);

    /// <summary>Proposes a command and waits until it is applied on this member, so that <see cref="State"/> contains it. If the
    /// caller gives up before a leader has appended the command, it is never applied. After that, it may still be.</summary>
    /// <param name="caller">Permissions are checked when the command is applied. If they are already known to be
    /// missing, nothing is proposed.</param>
    /// <param name="cost">Bytes that the command may add to the store; 0 to ignore the quota.</param>
    /// <exception cref="EtcdException">The command was refused, cancelled or timed out, or the node is stopping.</exception>
    public ValueTask<Outcome> ProposeAsync(Command command, Caller caller, long cost, CallToken token)
    {
        token.ThrowIfCancellationRequested();
        ThrowIfClientsAreTurnedAway();
        return State.Auth.IsEnabled || MayHaveLeft(token) || AwaitsSpace || State.TouchesSecrets(command)
            ? ProposeIfAllowedAsync(command, caller, cost, token)
            : ProposeNow(command, caller, cost, token);
    }

    /// <summary>Checks, without raising an alarm, that a command of this cost fits.</summary>
    /// <exception cref="EtcdException">The store or a disk is full.</exception>
    public void RequireSpace(Command command, long cost)
    {
        ThrowIfClientsAreTurnedAway();
        var state = State;
        var isFull = IsDiskFull || IsLogFull || state.Alarms.Any(alarm => alarm.Item2 == AlarmKind.NoSpace);
        // The reserve of a disk is meant for ordinary writes.
        var exceedsDisk = cost > node.Options.MaxRequestBytes
            && state.SizeBytes + cost > quota.Cluster.AdmittedBytes;
        if (cost > 0 && (isFull || exceedsDisk || quota.Admit(state, command, cost) != Admission.Admitted))
        {
            throw EtcdErrors.NoSpace;
        }
    }

    /// <summary>Keeps a plain value for a secret out of the log. The store checks the same rules again when
    /// it applies the command.</summary>
    /// <exception cref="EtcdException">A put or a compare breaks the rules for secrets.</exception>
    public static void RequireSecretRules(StoreState state, Command command, Caller caller)
    {
        if (state.CheckSecrets(caller, command) is (not StoreError.None and var error, var key))
        {
            throw SecretErrors.OfPut(error, key.Span);
        }
    }

    /// <summary>Refuses a client's write before it is proposed, so that the client may repeat it.</summary>
    /// <exception cref="EtcdException">See <see cref="TurnsClientsAway"/>.</exception>
    public void ThrowIfClientsAreTurnedAway()
    {
        if (TurnsClientsAway)
        {
            throw EtcdErrors.MemberDiskFull;
        }
    }

    /// <summary>Proposes a command on behalf of this member.</summary>
    /// <exception cref="EtcdException">See <see cref="ProposeAsync(Command, Caller, long, CallToken)"/>.</exception>
    public ValueTask<Outcome> ProposeOwnAsync(Command command, CallToken token)
    {
        token.ThrowIfCancellationRequested();
        return MayHaveLeft(token)
            ? ProposeIfAllowedAsync(command, Caller.Node, cost: 0, token)
            : ProposeNow(command, Caller.Node, cost: 0, token);
    }

    /// <summary>Proposes a command that only the leader of this term may append.</summary>
    /// <exception cref="EtcdException">This member is no longer the leader in that term, or see
    /// <see cref="ProposeAsync(Command, Caller, long, CallToken)"/>.</exception>
    public ValueTask<Outcome> ProposeAsLeaderAsync(Command command, ulong leaderTerm, CallToken token = default, Func<RaftState, bool>? isValid = null) =>
        Propose(command, Caller.Node, leaderTerm, runInline: false, token, isValid);

    /// <summary>Like <see cref="ProposeAsLeaderAsync"/>, but does not wait for the outcome.</summary>
    public void PostAsLeader(Command command, ulong leaderTerm)
    {
        if (Encode(0, command, Caller.Node) is { } payload)
        {
            mailbox.Propose(new LoopProposal(payload, leaderTerm), runInline: false);
        }
    }

    /// <summary>Throws if a condition does not hold. This member may lag behind and not know of a recently granted
    /// permission, so it checks the latest state before refusing.</summary>
    /// <exception cref="EtcdException">The condition does not hold.</exception>
    public async ValueTask DemandAsync(Func<StoreState, StoreError> check, CancellationToken token)
    {
        var error = check(State);
        if (error is StoreError.None)
        {
            return;
        }

        try
        {
            error = check(await ReadAsync(token));
        }
        catch (EtcdException)
        {
            // No newer state is available, so the local result counts.
        }

        StoreErrors.ThrowIfAny(error);
    }

    /// <summary>Returns a state that includes every write acknowledged before this call (ReadIndex).</summary>
    /// <param name="resumesInline">See <see cref="ReadGate.JoinAsync"/>.</param>
    /// <exception cref="EtcdException">There is no leader, the read timed out, this member takes no entries,
    /// or the node is stopping.</exception>
    public ValueTask<StoreState> ReadAsync(CancellationToken token, bool resumesInline = false)
    {
        token.ThrowIfCancellationRequested();
        if (_isStopped)
        {
            throw EtcdErrors.Stopped;
        }

        if (State is var present && loop.State.MayReadAlone(present.AppliedIndex))
        {
            return new ValueTask<StoreState>(present);
        }

        if (IsLeftBehind)
        {
            throw EtcdErrors.MemberDiskFull;
        }

        var part = Tracing.StartPart("read index");
        var state = new ValueTask<StoreState>(reads.JoinAsync(resumesInline));
        return part is null ? state : TracedAsync(part, state);
    }

    /// <summary>Like <see cref="ReadAsync"/>, but also waits while this member is left behind.</summary>
    public Task WhenCurrentAsync() => reads.JoinAsync();

    /// <summary>Like <see cref="ReadAsync"/>, but only the set of leases is then current. It does not wait until writes of keys
    /// are applied. Only for a leader that has applied an entry of its term.</summary>
    public Task ConfirmLeasesAsync() =>
        _isStopped ? throw EtcdErrors.Stopped
        : IsSole ? Task.CompletedTask
        : reads.ConfirmAsync(() => LeaseAuthority.MayRenewEarly(State.AppliedIndex, loop.LastLeaseChange));

    /// <summary>Completes when no compacted rows are left in this member's memory.</summary>
    public Task WhenSweptAsync(CancellationToken token) => applier.WhenSweptAsync().WaitAsync(token);

    /// <summary>Stops accepting proposals and reads.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Fails all waiting callers.</summary>
    public void FailAll()
    {
        proposals.FailAll(EtcdErrors.Stopped);
        reads.FailAll(EtcdErrors.Stopped);
    }

    /// <summary>True for the commands that may use the rest of the log's last segment.</summary>
    private static bool FreesSpace(Command command, long cost) =>
        command.IsDeleteRange || command.IsCompact || command.IsLeaseRevoke || command.IsAlarmClear
        || ((command.IsTxn || command.IsChange || command.IsAuth || command.IsSecret) && cost == 0)
        || (command as Command.V2Write)?.Request.Operation
            is V2Operation.Delete or V2Operation.CompareAndDelete;

    private static TimeSpan TransferTimeOf(Command command) => command.IsChange
        ? TimeSpan.FromSeconds(CommandCodec.SizeOf(command) / ChangeLimits.BytesPerSecondMin)
        : TimeSpan.Zero;

    private static async ValueTask<T> TracedAsync<T>(Activity part, ValueTask<T> work)
    {
        try
        {
            return await work;
        }
        finally
        {
            Tracing.End(part);
        }
    }

    /// <summary>True if the caller may have disconnected while the process was suspended. Requests are read before
    /// disconnects are detected, so the proposal waits briefly for them.</summary>
    private bool MayHaveLeft(CallToken token) =>
        token.Gone.CanBeCanceled && node.Heartbeats.SuspendedSince(token.HeardAt) > TimeSpan.Zero;

    private async ValueTask<Outcome> ProposeIfAllowedAsync(Command command, Caller caller, long cost, CallToken token)
    {
        if (MayHaveLeft(token))
        {
            var timeout = node.RequestTimeout + TransferTimeOf(command);
            token = token.Within(timeout - node.Heartbeats.SuspendedSince(token.HeardAt), node.Clock);
            await node.PauseAsync(token);
        }

        try
        {
            await DemandAsync(state => state.Check(caller, command), token);
        }
        catch (EtcdException) when (IsTooLarge(command, caller, Encode(0, command, caller)))
        {
            // etcd checks the size first.
            throw EtcdErrors.RequestTooLarge;
        }

        if (State.TouchesSecrets(command))
        {
            RequireSecretRules(await ReadAsync(token), command, caller);
        }

        while (cost > 0 && AwaitsSpace && !IsDiskFull && !IsLogFull && !_isStopped)
        {
            await node.PauseAsync(token);
        }

        // The disk may have filled up during the waits above.
        ThrowIfClientsAreTurnedAway();
        return await ProposeNow(command, caller, cost, token);
    }

    /// <summary>A change has its own limits, and the record of a write does not count.</summary>
    private bool IsTooLarge(Command command, Caller caller, ReadOnlyMemory<byte> payload) =>
        payload.Length > node.Options.MaxRequestBytes
        && !command.IsChange
        && payload.Length - CommandCodec.StampBytes(TimeOf(command), caller) > node.Options.MaxRequestBytes;

    /// <summary>Returns the time for the records of a command; 0 if it gets none.</summary>
    private long TimeOf(Command command) => State.IsRecorded(command) ? clock.GetWriteTime() : 0;

    private byte[]? Encode(ulong requestId, Command command, Caller caller) =>
        node.Policy.Encode(State, requestId, command, caller, TimeOf(command));

    private ValueTask<Outcome> ProposeNow(Command command, Caller caller, long cost, CallToken token)
    {
        var state = State;
        var admission = cost > 0 ? quota.Admit(state, command, cost) : Admission.Admitted;
        if (admission != Admission.Admitted && node.Policy.For(state).EnforcesQuota)
        {
            if (admission == Admission.StoreFull)
            {
                QuotaExceeded?.Invoke();
            }
            else
            {
                PartRefused?.Invoke(StorePart.Of(command)!, cost);
            }

            throw EtcdErrors.NoSpace;
        }

        if (cost > 0 && IsDiskFull)
        {
            throw EtcdErrors.NoSpace;
        }

        if (log.Shortage is { } shortage && !command.IsMemberPublish && !(shortage.IsOutOfSpace && FreesSpace(command, cost)))
        {
            throw shortage.IsOutOfSpace ? EtcdErrors.NoSpace : EtcdErrors.Unhealthy;
        }

        if (cost > DiskValue.LargeBytes && values.Mover.IsBehind)
        {
            throw EtcdErrors.TooManyRequests;
        }

        var part = Tracing.StartPart("propose");
        var outcome = Propose(command, caller, leaderTerm: 0, runInline: proposals.Count < FewCallers, token);
        return part is null ? outcome : TracedAsync(part, outcome);
    }

    private ValueTask<Outcome> Propose(
        Command command, Caller caller, ulong leaderTerm, bool runInline, CallToken token, Func<RaftState, bool>? isValid = null)
    {
        if (_isStopped)
        {
            throw EtcdErrors.Stopped;
        }

        if (applier.IsBehind)
        {
            throw EtcdErrors.TooManyRequests;
        }

        var pending = proposals.Open(
            token, out var id, TransferTimeOf(command), CommandCodec.SizeOf(command));
        var task = pending.Task;
        if (Encode(id, command, caller) is not { } payload)
        {
            proposals.Fail(id, EtcdErrors.NotCapable);
            return task;
        }

        if (IsTooLarge(command, caller, payload))
        {
            proposals.Fail(id, EtcdErrors.RequestTooLarge);
            return task;
        }

        // An entry that cannot be decoded would stop every member. A put has no field that could cause this.
        if (!command.IsPut && !CommandCodec.TryDecode(payload, out _, out _, out _))
        {
            proposals.Fail(id, new EtcdException(Grpc.Core.StatusCode.InvalidArgument, "etcdserver: the request contains an unsupported value"));
            return task;
        }

        mailbox.Propose(new LoopProposal(payload, leaderTerm, isValid), runInline);
        return task;
    }
}
