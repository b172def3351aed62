using Kv.Client.Core.Tasks;

namespace Kv.Client;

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

/// <summary>The result of <see cref="KvClient.RunTaskAsync"/>.</summary>
public sealed class KvTaskResult
{
    internal KvTaskResult(TaskStart start) => Start = start;

    /// <summary>Whether the call has run the task, or why not.</summary>
    public KvTaskStatus Status => (KvTaskStatus)Start.Decision.Verdict;

    /// <summary>The scheduled time that the call has dealt with, in UTC.</summary>
    public DateTimeOffset Occurrence => Start.Decision.Occurrence;

    /// <summary>Explains the status, and names the machine that has run the task.</summary>
    public string Reason => KeyText.Printable(Start.Decision.Reason);

    internal TaskStart Start { get; }
}
