namespace Damage;

/// <summary>The outcome for a damaged file.</summary>
internal enum Outcome
{
    /// <summary>All content is available.</summary>
    Exact,

    /// <summary>Only unconfirmed content is missing, as after a crash.</summary>
    Cut,

    /// <summary>Content is missing, and the node reported it.</summary>
    Told,

    /// <summary>The content is from an earlier time, and nothing in the directory shows that there was more.</summary>
    Earlier,

    /// <summary>The node refused to start, with a clear message.</summary>
    Refused,

    /// <summary>Any other result, which is a failure.</summary>
    Wrong,
}

/// <summary>An outcome, and the problem if it is a failure.</summary>
internal readonly record struct Verdict(Outcome Outcome, string Problem = "")
{
    public static Verdict Wrong(string problem) => new(Outcome.Wrong, problem);
}
