namespace Kv.Client.Core.Tasks;

/// <summary>Decides which occurrences of a schedule a task still owes, and which it has missed.</summary>
internal sealed class Occurrences(TaskRecord record, ScheduleNote note, TaskSchedule schedule)
{
    /// <summary>A long outage must not push the real runs out of the record.</summary>
    public const int MissedMax = 10;

    /// <summary>The first occurrence that no run has dealt with; null if the task has never run.</summary>
    /// <remarks>If the schedule changes from 01:00 to 02:00, tonight's run at 01:00 must count for 02:00. So
    /// a run also counts for the nearest occurrence of another schedule, unless its own schedule would have
    /// run again by then.</remarks>
    public DateTime? AfterRuns { get; } = FindAfterRuns(record.Newest, schedule);

    /// <summary>The first occurrence that may run, or that counts as missed.</summary>
    public DateTime FirstOpen
    {
        get
        {
            if (AfterRuns > note.Since)
            {
                return AfterRuns.Value;
            }

            var due = schedule.DueAt(note.Since);
            var first = note.Excludes(due) ? schedule.After(due) : due;
            return TaskTimes.Later(first, AfterRuns ?? first);
        }
    }

    /// <summary>Returns the occurrence that runs next. It is in the past if it waits for a call.</summary>
    public DateTime Next(DateTime now)
    {
        var open = FirstOpen;
        if (open > now)
        {
            return open;
        }

        var due = schedule.DueAt(now);
        return note.IsLate(due, now) ? schedule.After(due) : due;
    }

    /// <summary>Returns the open occurrences before a time that the record does not list yet, oldest first.
    /// If there are too many, the first one stands for the earlier ones.</summary>
    public TaskRun[] Missed(DateTime before)
    {
        var first = FirstOpen;
        foreach (var settled in (DateTime?[])[record.LastMissed?.Occurrence, record.Resumed])
        {
            first = settled >= first ? schedule.After(settled.Value) : first;
        }

        if (first >= before || record.Suspension is not null)
        {
            return [];
        }

        List<TaskRun> missed = [];
        var time = schedule.Before(before);
        for (; time >= first && missed.Count < MissedMax; time = schedule.Before(time))
        {
            missed.Insert(0, new(time, TaskOutcome.Missed));
        }

        if (time >= first)
        {
            var error = $"All earlier occurrences since {TaskTimes.Show(first)} were also missed.";
            missed[0] = missed[0] with { Error = error };
        }

        return [.. missed];
    }

    private static DateTime? FindAfterRuns(TaskRun? newest, TaskSchedule schedule)
    {
        if (newest is not { Occurrence: var ran })
        {
            return null;
        }

        var later = schedule.After(ran);
        var isCovered = later < newest.Next && later - ran <= ran - schedule.DueAt(ran);
        return isCovered ? schedule.After(later) : later;
    }
}
