using Kv.Client.Core.Host;

namespace Kv.Client.Core.Tasks;

/// <summary>Each way in which the record of a task changes. The caller writes the result only if the stored
/// record is still the same.</summary>
internal static class TaskChanges
{
    /// <summary>The record keeps at least this many runs.</summary>
    public const int RunsKept = 50;

    /// <summary>Returns the record with a new run, after the occurrences that were missed before
    /// it.</summary>
    /// <param name="began">The time at which the call chose its occurrence. Later ones may have become due
    /// since then, and they must count as missed even for a new task.</param>
    public static TaskRecord Start(
        StoredTask task, TaskCall call, TaskDecision decision, long lease, DateTime began, DateTime now)
    {
        var (record, occurrence) = (task.Settled(), decision.Occurrence);
        var run = new TaskRun(occurrence, TaskOutcome.Running)
        {
            Attempt = decision.Attempt,
            Next = record.LastAttemptAt(occurrence)?.Next ?? call.Schedule.After(occurrence),
            Machine = call.Machine,
            Start = now,
            Lease = lease,
        };
        var missed = Missed(record, stored => TaskTimes.Earlier(stored.Next(began), occurrence));
        return Append(record, [.. missed, run]) with
        {
            Schedules = ScheduleNotes.With(record.Schedules, call, began),
            Requests = [.. record.Requests.Where(requested => requested != occurrence)],
        };
    }

    /// <summary>Returns the record with the schedule of a call that runs nothing.</summary>
    public static TaskRecord Note(StoredTask task, TaskCall call, DateTime now)
    {
        var record = task.Record!;
        if (task.Claims.Length == 0 && ScheduleNotes.Find(record.Schedules, call.Schedule, now) is null)
        {
            // The new schedule does not make up for an overdue occurrence of the old one.
            var overdue = now - TaskReport.DefaultGrace;
            record = Append(record, Missed(record, stored => TaskTimes.Later(stored.Next(now), overdue)));
        }

        return record with { Schedules = ScheduleNotes.With(record.Schedules, call, now) };
    }

    /// <summary>Returns the record with the end of a run; null if the run is no longer open.</summary>
    public static TaskRecord? Finish(TaskRecord record, TaskRun ended)
    {
        if (Array.Find(record.Runs, run => IsOpen(run, ended)) is not { } open)
        {
            return null;
        }

        ended = ended with { Number = open.Number };
        return record with { Runs = Array.ConvertAll(record.Runs, run => run == open ? ended : run) };
    }

    /// <summary>Returns the record as if a run had never started; null if the run is no longer
    /// open.</summary>
    /// <param name="wasRequested">Whether the run has taken a request, which then waits again.</param>
    public static TaskRecord? GiveBack(TaskRecord record, TaskRun ended, bool wasRequested)
    {
        if (Array.Find(record.Runs, run => IsOpen(run, ended)) is not { } open)
        {
            return null;
        }

        var before = record with { Runs = Array.FindAll(record.Runs, run => run != open), GivenBack = ended };
        return wasRequested ? Request(before, ended.Occurrence) : before;
    }

    public static TaskRecord Request(TaskRecord record, DateTime occurrence) =>
        record with { Requests = [.. record.Requests.Union([occurrence]).OrderBy(one => one)] };

    /// <summary>The occurrences that the task has missed until now remain in the record.</summary>
    public static TaskRecord Suspend(TaskRecord record, TaskSuspension suspension)
    {
        var missed = Missed(record, stored => stored.Next(suspension.Time));
        return Append(record, missed) with { Suspension = suspension };
    }

    /// <summary>The task continues like a new one. So only a recent occurrence of the suspension can
    /// still run, and none counts as missed.</summary>
    public static TaskRecord Resume(TaskRecord record, DateTime now) => record with
    {
        Schedules = Array.ConvertAll(record.Schedules, note => note with { Since = now }),
        Suspension = null,
        Resumed = now,
    };

    private static bool IsOpen(TaskRun run, TaskRun ended) =>
        run.Lease == ended.Lease && run.Outcome == TaskOutcome.Running;

    /// <summary>Follows the stored schedule, so that the record keeps what readers have shown.</summary>
    /// <param name="findEnd">Returns the time before which open occurrences are missed.</param>
    private static TaskRun[] Missed(TaskRecord record, Func<Occurrences, DateTime> findEnd)
    {
        if (record.Schedules.FirstOrDefault() is not { } note)
        {
            return [];
        }

        try
        {
            var stored = new Occurrences(record, note, note.Parse());
            return stored.Missed(findEnd(stored));
        }
        catch (FormatException)
        {
            // Another machine's time zone, which this one lacks, must not keep the task from running.
            return [];
        }
    }

    /// <summary>Drops old runs in whole pages, so that no page is written only to shorten it. The newest run
    /// always stays, because it keeps its occurrence from running again.</summary>
    private static TaskRecord Append(TaskRecord record, TaskRun[] added)
    {
        var number = record.Runs.LastOrDefault()?.Number ?? 0;
        TaskRun[] runs = [.. record.Runs, .. added.Select(run => run with { Number = ++number })];
        record = record with { Runs = runs };
        if (runs.Length <= RunsKept)
        {
            return record;
        }

        var (firstPage, newest) = (TaskRecordText.PageOf(runs[runs.Length - RunsKept]), record.Newest);
        return record with
        {
            Runs = Array.FindAll(runs, run => TaskRecordText.PageOf(run) >= firstPage || run == newest),
        };
    }
}
