namespace Kv.PowerShell.Model;

/// <summary>How a run of a scheduled task has ended.</summary>
public enum KvTaskOutcome
{
    /// <summary>The run has not ended.</summary>
    Running = TaskOutcome.Running,

    /// <summary>The script has ended without an error.</summary>
    Succeeded = TaskOutcome.Succeeded,

    /// <summary>The script has ended with an error or a nonzero exit code.</summary>
    Failed = TaskOutcome.Failed,

    /// <summary>The script was stopped, or its machine died or lost the task's lock.</summary>
    Interrupted = TaskOutcome.Interrupted,

    /// <summary>The occurrence did not start in time.</summary>
    Missed = TaskOutcome.Missed,

    /// <summary>The machine could not start the script, and has given the attempt back.</summary>
    NotStarted = TaskOutcome.NotStarted,
}

/// <summary>One attempt at an occurrence of a scheduled task, or a missed occurrence. Its times are
/// local.</summary>
public sealed class KvTaskRun : KvClusterItem
{
    private readonly TaskRun _run;

    internal KvTaskRun(string name, TaskRun run) => (Name, _run) = (name, run);

    /// <summary>The name of the task.</summary>
    public string Name { get; }

    /// <summary>The scheduled time.</summary>
    public DateTime Occurrence => _run.Occurrence.ToLocalTime();

    /// <summary>Counts from 1; 0 if nothing has run.</summary>
    public int Attempt => _run.Attempt;

    /// <summary>How the run has ended.</summary>
    public KvTaskOutcome Outcome => (KvTaskOutcome)_run.Outcome;

    /// <summary>The machine that has made the attempt.</summary>
    public string? Machine => _run.Machine;

    /// <summary>When the run started, by the cluster's clock.</summary>
    public DateTime? Start => _run.Start?.ToLocalTime();

    /// <summary>Null if the run continues, or if its machine could not report an end.</summary>
    public DateTime? End => _run.End?.ToLocalTime();

    /// <summary>The kind and the place of the error. Get-KvTaskRun -Output has its message.</summary>
    public string? Error => _run.Error;

    /// <summary>The task and the occurrence.</summary>
    public override string ToString() => $"{Name} at {TaskTimes.Show(_run.Occurrence)}";
}
