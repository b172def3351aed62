using Kv.Core.Rules;

namespace Kv.Node.Engine.Priorities;

/// <summary>The member that an operator has last moved the leadership to. Members pass the choice on, because
/// the leader that received the request is often stopped next. Thread-safe.</summary>
internal sealed class ChosenLeader(TimeProvider clock)
{
    private readonly Lock _gate = new();
    private LeaderChoice _latest = new(Member: 0, Term: 0, Number: 0, RemainingMs: 0);
    private long _learnedAt;

    /// <summary>Null if no choice applies.</summary>
    public LeaderChoice? Current
    {
        get
        {
            lock (_gate)
            {
                var remaining =
                    _latest.RemainingMs - (long)clock.GetElapsedTime(_learnedAt).TotalMilliseconds;
                return remaining > 0 ? _latest with { RemainingMs = remaining } : null;
            }
        }
    }

    /// <summary>Records a request that this member has received as the leader of the term.</summary>
    public void Choose(ulong member, ulong term)
    {
        lock (_gate)
        {
            Learn(new(member, term, _latest.Number + 1, LeaderPreference.ChoiceMs));
        }
    }

    /// <summary>Ignores a choice that is already known. Its time would otherwise grow by each
    /// delay.</summary>
    public void Learn(LeaderChoice? choice)
    {
        lock (_gate)
        {
            if (choice is not null
                && (choice.Term, choice.Number).CompareTo((_latest.Term, _latest.Number)) > 0)
            {
                (_latest, _learnedAt) = (choice, clock.GetTimestamp());
            }
        }
    }
}
