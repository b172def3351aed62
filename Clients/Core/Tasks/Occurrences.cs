namespace Kv.Client.Core;

/// <summary>Decides which occurrences of a schedule a task still owes, and which it has missed.</summary>
internal static class Occurrences
{
    /// <summary>A long outage must not push the real runs out of the record.</summary>
    public const int MissedMax = 10;

    /// <summary>Returns the first occurrence that no run has dealt with; null for a new task.</summary>
    /// <remarks>If the schedule changes from 01:00 to 02:00, tonight's run at 01:00 must count for 02:00. So
    /// a run also counts for the nearest occurrence of another schedule, unless its own schedule would have
    /// run again by then.</remarks>
    public static DateTime? FirstOpen(TaskRecord record, TaskSchedule schedule)
    {
        if (record.Newest is not { } run)
        {
            return null;
        }

        var (earlier, later) = (schedule.DueAt(run.Occurrence), schedule.After(run.Occurrence));
        var isCovered = later < run.Next && later - run.Occurrence <= run.Occurrence - earlier;
        return isCovered ? schedule.After(later) : later;
    }

    /// <summary>Returns the open occurrences before a time, oldest first. If there are too many, the first
    /// one stands for the earlier ones.</summary>
    public static TaskRun[] Missed(TaskRecord record, TaskSchedule schedule, DateTime before)
    {
        var note = Array.Find(record.Schedules, one => one.Describes(schedule));
        if (note is null || FirstOpen(record, schedule) is not { } open)
        {
            return [];
        }

        var first = open > note.First ? open : note.First;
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
}
