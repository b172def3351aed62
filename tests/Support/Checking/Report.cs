namespace Checking;

/// <summary>The result of all checkers.</summary>
public sealed class Report
{
    public List<Violation> Violations { get; } = [];

    /// <summary>Checks that could not be decided within the budget.</summary>
    public List<string> Undecided { get; } = [];

    /// <summary>A possible order of events; null if there is none or the search is undecided.</summary>
    public Timeline? Timeline { get; internal set; }

    public long Revisions { get; internal set; }

    /// <summary>Number of operations with unknown outcome that may have written something.</summary>
    public int OpenOperations { get; internal set; }

    /// <summary>Number of reads of states before the initial one, which cannot be checked.</summary>
    public int Unjudged { get; internal set; }

    /// <summary>True if everything was checked and no rule is violated.</summary>
    public bool IsGood => Violations.Count == 0 && Undecided.Count == 0;

    public override string ToString() => IsGood
        ? $"no violation ({Revisions} revisions, {OpenOperations} operations of unknown outcome)"
        : string.Join(Environment.NewLine, Violations.Select(violation => $"{violation}").Concat(Undecided.Select(text => $"UNDECIDED: {text}")));
}
