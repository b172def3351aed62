namespace Kv.PowerShell.Model;

/// <summary>The state of a scheduled task.</summary>
public enum KvTaskState
{
    /// <summary>The latest occurrence has succeeded.</summary>
    Succeeded = TaskState.Succeeded,

    /// <summary>A machine is running the task.</summary>
    Running = TaskState.Running,

    /// <summary>An occurrence waits for the next call.</summary>
    Due = TaskState.Due,

    /// <summary>An occurrence has waited for longer than the grace period, but can still run.</summary>
    Overdue = TaskState.Overdue,

    /// <summary>An occurrence did not start in time.</summary>
    Missed = TaskState.Missed,

    /// <summary>The last run has failed.</summary>
    Failed = TaskState.Failed,

    /// <summary>The last run was stopped, or its machine died or lost the task's lock.</summary>
    Interrupted = TaskState.Interrupted,

    /// <summary>This machine cannot evaluate the record or its schedule.</summary>
    Unknown = TaskState.Unknown,

    /// <summary>The task has never run, and no occurrence is due.</summary>
    Scheduled = TaskState.Scheduled,

    /// <summary>No machine starts the task until it is resumed.</summary>
    Suspended = TaskState.Suspended,
}

/// <summary>A scheduled task. Its times are local.</summary>
public sealed class KvTask : KvClusterItem
{
    private readonly TaskReport _report;

    internal KvTask(TaskReport report) => _report = report;

    /// <summary>The name of the task.</summary>
    public string Name => _report.Name;

    /// <summary>The state at the time of the request.</summary>
    public KvTaskState State => (KvTaskState)_report.State;

    /// <summary>True if the state is Scheduled, Due, Running, Succeeded or Suspended.</summary>
    public bool IsHealthy => _report.IsHealthy;

    /// <summary>The cron expression with which the task was called last. Several are separated by
    /// semicolons.</summary>
    public string? Schedule => _report.Schedule?.Cron;

    /// <summary>The time zone of the schedule.</summary>
    public string? TimeZone => _report.Schedule?.Zone;

    /// <summary>True if machines have called the task with different schedules within a day.</summary>
    public bool HasScheduleConflict => _report.OtherSchedules.Length > 0;

    /// <summary>When the last run started.</summary>
    public DateTime? LastRun => _report.Last?.Start?.ToLocalTime();

    /// <summary>The machine of the last run.</summary>
    public string? Machine => _report.Last?.Machine;

    /// <summary>The occurrence that runs next. It is in the past if it waits for a call.</summary>
    public DateTime? NextRun => _report.Next?.ToLocalTime();

    /// <summary>The user and machine that have suspended the task; null if it is not suspended.</summary>
    public string? SuspendedBy => _report.Suspension?.Author;

    /// <summary>Explains the state, and names differing schedules.</summary>
    public string Detail => _report.Detail;

    /// <summary>The name of the task.</summary>
    public override string ToString() => AsName(Name);
}
