namespace Kv.PowerShell.Model;

/// <summary>What a call of a scheduled task has done.</summary>
public enum KvTaskStatus
{
    /// <summary>This call has run the task successfully.</summary>
    Ran = TaskVerdict.Run,

    /// <summary>An earlier call has run the occurrence successfully.</summary>
    AlreadyDone = TaskVerdict.AlreadyDone,

    /// <summary>Another call is running this occurrence or an earlier one.</summary>
    Busy = TaskVerdict.Busy,

    /// <summary>All attempts at the occurrence have failed or were interrupted.</summary>
    NoAttemptsLeft = TaskVerdict.NoAttemptsLeft,

    /// <summary>The task or its schedule is new, and its first occurrence is not due yet.</summary>
    NotDue = TaskVerdict.NotDue,

    /// <summary>The time within which the occurrence had to start is over.</summary>
    TooLate = TaskVerdict.TooLate,

    /// <summary>An administrator has suspended the task.</summary>
    Suspended = TaskVerdict.Suspended,
}

/// <summary>The result of Invoke-KvTask.</summary>
public sealed class KvTaskResult : KvClusterItem
{
    private readonly TaskDecision _decision;

    internal KvTaskResult(string name, TaskDecision decision) => (Name, _decision) = (name, decision);

    /// <summary>The name of the task.</summary>
    public string Name { get; }

    /// <summary>Whether the call has run the task, or why not.</summary>
    public KvTaskStatus Status => (KvTaskStatus)_decision.Verdict;

    /// <summary>The scheduled time that the call has dealt with, as a local time.</summary>
    public DateTime Occurrence => _decision.Occurrence.ToLocalTime();

    /// <summary>Explains the status, and names the machine that has run the task.</summary>
    public string Reason => _decision.Reason;

    /// <summary>The task and the status.</summary>
    public override string ToString() => $"{Name}: {Status}";
}
