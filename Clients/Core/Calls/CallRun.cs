using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Calls;

/// <summary>Makes the attempts of one call, and carries out the steps of <see cref="CallRules"/>.</summary>
internal sealed class CallRun(ClusterClient client, CallPolicy policy, Call call)
{
    private static readonly TimeSpan ResendDelayMin = TimeSpan.FromSeconds(1);

    private readonly Deadline _deadline = new(client.Runtime, call.Timeout ?? client.Options.Timeout);
    private CallState _state;
    private AttemptException[] _errors = [];
    private string? _reason;
    private bool _wasSent;

    private CoreOptions Options => client.Options;

    private MemberPool Pool => client.Members;

    private int Links => policy.Member is null || Pool.IsSingle ? Pool.Count : 1;

    private CallFacts Facts => new(policy.IsRepeatable, Links)
    {
        IsCommand = Options.IsCommand,
        NeedsLeader = policy.NeedsLeader || !Options.IsCommand,
        IsWrite = policy.IsWrite,
        CanLogIn = Options.LogsIn,
        IsForOneMember = policy.Member is not null,
        Retries = Options.Retries,
    };

    public async Task<T> RunAsync<T>(Func<Member, Attempt, Task<T>> send)
    {
        while (true)
        {
            client.ThrowIfStopped(call.Stop);
            var member = policy.Member ?? Pool.Chosen ?? await ChooseAsync().ConfigureAwait(false);
            var moved = MoveTokenOf(member);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, moved);
            var limit = new Deadline(client.Runtime, Durations.Min(AttemptLimit(), _deadline.Left));
            Session? session = null;
            var wasSent = false;
            AttemptException error;
            T result;
            Pool.BeginCall(member, policy.Bytes);
            try
            {
                session = await PrepareAsync(member, limit, linked.Token).ConfigureAwait(false);
                // The only repeatable writes are changes, which ChangeCall has already checked.
                if (call.HasComment && !policy.IsRepeatable)
                {
                    await RequireCommentsAsync(member, session, limit, linked.Token).ConfigureAwait(false);
                }

                wasSent = true;
                result = await send(member, AttemptOf(session, limit, linked.Token)).ConfigureAwait(false);
                Pool.NoteSuccess(member, isChosen: policy.Member is null, client.ObserverOf(call));
                if (policy.Member is null && result is Response response)
                {
                    await client.ObserveAsync(member, response, call).ConfigureAwait(false);
                }

                return result;
            }
            catch (Exception problem) when (problem is AttemptException or OperationCanceledException)
            {
                error = problem as AttemptException ?? member.StoppedResponding(problem);
            }
            finally
            {
                member.EndCall(policy.Bytes);
            }

            client.ThrowIfStopped(call.Stop);
            var outcome = new AttemptOutcome(error, wasSent, moved.IsCancellationRequested);
            await HandleAsync(member, session, outcome).ConfigureAwait(false);
        }
    }

    private async Task<Member> ChooseAsync()
    {
        while (true)
        {
            var search = Pool.SearchAsync();
            if (!await client.Runtime.EndsWithinAsync(search, _deadline.Left, call.Stop)
                .ConfigureAwait(false))
            {
                throw Timeout();
            }

            client.ThrowIfStopped(call.Stop);
            var (member, errors) = await search.ConfigureAwait(false);
            if (member is not null)
            {
                return member;
            }

            Array.ForEach(errors, Record);
            _reason = SearchResult.Describe(errors);
            (_state, var step) = CallRules.AfterSearch(_state, Facts, errors.All(client.Cluster.IsUnrelated));
            await FollowAsync(step).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the token that is canceled when the attempt should stop waiting for its
    /// member.</summary>
    private CancellationToken MoveTokenOf(Member member)
    {
        if (policy.Member is not null)
        {
            return default;
        }

        if (policy.IsRepeatable)
        {
            // A read stays with a member once it has tried all.
            return _state.Moves < Pool.Count ? member.Left : default;
        }

        return Options.IsCommand ? default : member.Abandoned;
    }

    private TimeSpan AttemptLimit()
    {
        if (policy.Member is not null || Pool.IsSingle)
        {
            return Durations.Forever;
        }

        var splits = policy is { IsRepeatable: true, Bytes: 0 } && Options.SplitsReadTime;
        return policy.AttemptLimit ?? (splits ? _deadline.Limit.Times(0.5) : Durations.Forever);
    }

    /// <summary>Does everything before a request that cannot apply it.</summary>
    private async Task<Session> PrepareAsync(Member member, Deadline limit, CancellationToken stop)
    {
        // A frozen member accepts a write, which then cannot move. So the write checks an idle member first.
        if (!policy.IsRepeatable && policy.Member is null && !Pool.IsSingle && member.IsIdle)
        {
            using var moved = new Scope(stop, member.Left);
            var probe = await member.WaitAsync(member.ProbeAsync(), limit, moved.Token).ConfigureAwait(false);
            // A member without a leader gets the write only after a search has found no better one.
            if (!probe.Responds || (probe.Error is not null && _state.Failures == 0))
            {
                throw probe.Error!;
            }
        }

        return policy.IsAnonymous
            ? new("", client.Cluster.ExpectedId)
            : await member.Login.GetAsync(limit, stop).ConfigureAwait(false);
    }

    private async Task RequireCommentsAsync(
        Member member, Session session, Deadline limit, CancellationToken stop)
    {
        if (!await member.Comments.ExistsAsync(new(session, limit.Left, Facts.NeedsLeader, stop))
            .ConfigureAwait(false))
        {
            throw Fail(FailureKind.Unsupported, RpcCode.Unimplemented, CommentSupport.Missing);
        }
    }

    private Attempt AttemptOf(Session session, Deadline limit, CancellationToken stop)
    {
        var resends = policy is { IsRepeatable: true, Member: null, Bytes: 0 } && Pool.IsSingle
            && !Options.IsMultiplexed;
        var delay = Durations.Min(policy.AttemptLimit ?? Durations.Forever, _deadline.Limit.Times(0.2));
        var isWrite = policy.IsWrite || !policy.IsRepeatable;
        var comment = call.Comment ?? call.DefaultComment;
        return new(session, limit.Left, Facts.NeedsLeader, stop)
        {
            ResendAfter = resends ? Durations.Max(delay, ResendDelayMin) : null,
            Comment = isWrite && comment is { Length: > 0 } ? Uri.EscapeDataString(comment) : null,
            Link = isWrite ? CommandRevisions.HeaderOf(call) : null,
            Observer = call.IsBackground ? null : call.Observer,
        };
    }

    private async Task HandleAsync(Member member, Session? session, AttemptOutcome outcome)
    {
        var (error, observer) = (outcome.Error, client.ObserverOf(call));
        var isRedirect = client.Cluster.Follow(error, observer);
        outcome = outcome with
        {
            IsRedirect = isRedirect,
            IsLate = _deadline.Left < _deadline.Limit.Times(0.25),
        };
        (_state, var step) = CallRules.AfterAttempt(_state, Facts, outcome);
        _wasSent |= outcome.WasSent && error.Fault != AttemptFault.NotSent;
        if (error.IsWrongCluster && !isRedirect)
        {
            error = client.Cluster.Explain(error);
            member.Login.Forget();
            await member.Link.DisconnectAsync().ConfigureAwait(false);
        }

        Record(error);
        if (step == CallStep.RepeatWithNewLogin)
        {
            observer.LoginRepeated(member.Address, error.Message);
            member.Login.Reject(session);
        }

        var isStuck = step == CallStep.ReportUnknownOutcome && error is { IsTemporary: true, IsSlow: false };
        if (policy.Member is null && (step == CallStep.RepeatAtOtherMember || isStuck))
        {
            Pool.Avoid(member, error);
        }

        // A replaced cluster may have outdated users.
        if (step == CallStep.ReportRefusal && session is null
            && await Pool.FindSuccessorAsync(call.Stop).ConfigureAwait(false))
        {
            step = CallStep.Repeat;
        }

        await FollowAsync(step).ConfigureAwait(false);
    }

    /// <summary>Throws the call's error, or pauses before the next attempt.</summary>
    private async Task FollowAsync(CallStep step)
    {
        var last = _errors[_errors.Length - 1];
        var pause = CallRules.PauseOf(_state, client.Runtime.NextRandom(10, 30));
        switch (step)
        {
            case CallStep.ReportRefusal:
                throw Fail(
                    last.IsCompacted ? FailureKind.Compacted : FailureKind.Refused, last.Code, last.Message);
            case CallStep.ReportUnknownOutcome:
                throw Fail(FailureKind.OutcomeUnknown, last.Code, last.Message);
            case CallStep.ReportWrongCluster when client.Cluster.IsUnrelated(last):
                throw Fail(FailureKind.WrongCluster, RpcCode.FailedPrecondition, _reason!);
            case CallStep.ReportWrongCluster or CallStep.ReportUnavailable:
            case CallStep.RepeatAfterInterval when _deadline.Left <= Options.RetryInterval:
                throw Unavailable();
            case CallStep.RepeatAfterInterval:
                client.ObserverOf(call).SearchRepeated(_reason!);
                pause = Options.RetryInterval;
                break;
        }

        await client.Runtime.SleepAsync(Durations.Min(pause, _deadline.Left), call.Stop)
            .ConfigureAwait(false);
        if (_deadline.IsOver)
        {
            throw Unavailable();
        }
    }

    private void Record(AttemptException error)
    {
        // A last, short attempt would hide that an earlier one was slow.
        if (!error.IsTemporary || !policy.IsRepeatable || !_errors.Any(earlier => earlier.IsSlow))
        {
            _errors = [.. _errors.Where(earlier => earlier.Endpoint != error.Endpoint), error];
            _reason = error.Message;
        }
    }

    private Exception Timeout()
    {
        if (_reason is null)
        {
            _errors = Pool.ExplainDelay();
            _reason = SearchResult.Describe(_errors);
        }

        return Unavailable();
    }

    private Exception Unavailable() => Fail(FailureKind.Unavailable, RpcCode.Unavailable, _reason!);

    private Exception Fail(FailureKind kind, RpcCode code, string message) => client.Fail(
        new(_state.IsInDoubt ? FailureKind.OutcomeUnknown : kind, code, message)
        {
            Errors = _errors,
            Request = policy.Request,
            WasSent = _wasSent,
            IsForOneMember = policy.Member is not null,
        });
}
