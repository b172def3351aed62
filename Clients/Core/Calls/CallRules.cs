using Kv.Client.Core.Host;
using Kv.Client.Core.Members;

namespace Kv.Client.Core.Calls;

/// <summary>What does not change during a call.</summary>
/// <param name="IsRepeatable">Whether running the call twice is harmless.</param>
/// <param name="Links">The number of links that the call may use.</param>
internal readonly record struct CallFacts(bool IsRepeatable, int Links)
{
    /// <inheritdoc cref="CoreOptions.IsCommand"/>
    public bool IsCommand { get; init; }

    public bool NeedsLeader { get; init; }

    /// <inheritdoc cref="CallPolicy.IsWrite"/>
    public bool IsWrite { get; init; }

    public bool CanLogIn { get; init; }

    public bool IsForOneMember { get; init; }

    /// <inheritdoc cref="CoreOptions.Retries"/>
    public int Retries { get; init; }
}

/// <summary>Counts what has gone wrong during a call.</summary>
internal readonly record struct CallState(
    int Failures, int Logins, int Moves, int Refusals, int Mismatches, int Searches)
{
    /// <summary>Whether an attempt of a repeatable write may have been applied. Only a response can tell, so
    /// any error is an unknown outcome from then on.</summary>
    public bool IsInDoubt { get; init; }
}

/// <summary>How an attempt has ended.</summary>
/// <param name="WasSent">False if the attempt has failed before its request, as at the login.</param>
/// <param name="WasMoved">Whether the client has left the member during the attempt.</param>
/// <param name="IsRedirect">Whether the error has revealed a successor of the expected cluster.</param>
internal readonly record struct AttemptOutcome(
    AttemptException Error, bool WasSent, bool WasMoved = false, bool IsRedirect = false)
{
    /// <summary>Whether the call's time limit is almost over.</summary>
    public bool IsLate { get; init; }
}

internal enum CallStep
{
    Repeat,
    RepeatAfterInterval,
    RepeatWithNewLogin,
    RepeatAtOtherMember,
    ReportRefusal,
    ReportUnavailable,
    ReportWrongCluster,
    ReportUnknownOutcome,
}

/// <summary>Decides which failed calls are repeated: a write only if it certainly had no effect.</summary>
internal static class CallRules
{
    /// <summary>A new token is also refused if users or roles change right after the login.</summary>
    public const int LoginsMax = 3;

    public static (CallState State, CallStep Step) AfterAttempt(
        CallState state, CallFacts call, AttemptOutcome outcome)
    {
        var error = outcome.Error;
        state = state with { Failures = state.Failures + 1 };
        if (outcome.IsRedirect)
        {
            return (state, CallStep.RepeatWithNewLogin);
        }

        if (error.IsWrongCluster)
        {
            // Members that ignore the cluster's id pass the probes, so the search cannot rule them out.
            state = state with { Mismatches = state.Mismatches + 1 };
            var isHopeless = state.Mismatches >= call.Links * MemberSearch.MismatchesPerLink;
            return (state, isHopeless ? CallStep.ReportWrongCluster : CallStep.RepeatAtOtherMember);
        }

        if (call.CanLogIn && error.NeedsLogin && state.Logins < LoginsMax)
        {
            return (state with { Logins = state.Logins + 1 }, CallStep.RepeatWithNewLogin);
        }

        if (error.IsWrongMember || error.Fault == AttemptFault.NoCredentials)
        {
            return AfterUnusableMember(state, call, error);
        }

        // If the time ended during another attempt, a certain refusal would become an unknown outcome.
        if (error.IsOverloaded && !outcome.IsLate)
        {
            return (state, call.IsForOneMember ? CallStep.Repeat : CallStep.RepeatAtOtherMember);
        }

        var hadNoEffect = !outcome.WasSent
            || error.Fault == AttemptFault.NotSent
            || (call.NeedsLeader && error.IsLeaderless);
        var mayHaveEffect = !hadNoEffect && (error.IsTemporary || error.MayFollowEffect);
        if (!call.IsRepeatable && mayHaveEffect)
        {
            return (state, CallStep.ReportUnknownOutcome);
        }

        state = state with { IsInDoubt = state.IsInDoubt || (call.IsWrite && mayHaveEffect) };
        if (!error.IsTemporary)
        {
            return (state, CallStep.ReportRefusal);
        }

        if (call.IsForOneMember)
        {
            return (state, CallStep.ReportUnavailable);
        }

        if (outcome.WasMoved)
        {
            return (state with { Moves = state.Moves + 1 }, CallStep.Repeat);
        }

        return (state, error.IsSlow ? CallStep.Repeat : CallStep.RepeatAtOtherMember);
    }

    /// <summary>Decides after a search that has found no member.</summary>
    public static (CallState State, CallStep Step) AfterSearch(
        CallState state, CallFacts call, bool isWrongCluster)
    {
        state = state with { Failures = state.Failures + 1, Searches = state.Searches + 1 };
        if (isWrongCluster)
        {
            return (state, CallStep.ReportWrongCluster);
        }

        if (!call.IsCommand || state.IsInDoubt)
        {
            return (state, CallStep.Repeat);
        }

        var mayRetry = state.Searches <= call.Retries;
        return (state, mayRetry ? CallStep.RepeatAfterInterval : CallStep.ReportUnavailable);
    }

    /// <summary>Returns the pause before the next attempt. The random part keeps clients from returning all
    /// at once.</summary>
    public static TimeSpan PauseOf(CallState state, int randomMilliseconds) =>
        TimeSpan.FromMilliseconds(state.Failures > 1 ? Math.Min(state.Failures, 10) * randomMilliseconds : 0);

    /// <summary>The request had no effect, and other members may serve it.</summary>
    private static (CallState, CallStep) AfterUnusableMember(
        CallState state, CallFacts call, AttemptException error)
    {
        // An application waits for disk space or a ticket as it does for a leader.
        var mayPass = error.IsDiskFull || error.Fault == AttemptFault.NoCredentials;
        state = state with { Refusals = state.Refusals + 1 };
        if (!call.IsForOneMember && (state.Refusals < call.Links || (mayPass && !call.IsCommand)))
        {
            return (state, CallStep.RepeatAtOtherMember);
        }

        return (state, mayPass || state.Mismatches > 0 ? CallStep.ReportUnavailable : CallStep.ReportRefusal);
    }
}
