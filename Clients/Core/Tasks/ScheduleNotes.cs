namespace Kv.Client.Core;

/// <summary>Keeps track of the schedules with which machines call a task. They differ during a
/// rollout.</summary>
internal static class ScheduleNotes
{
    private const int CountMax = 4;

    /// <summary>Long enough for a machine that calls once a day.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromHours(25);

    /// <summary>Returns whether a call that runs nothing must still record its schedule. Most calls need no
    /// write, even while machines disagree.</summary>
    public static bool IsOutdated(ScheduleNote[] notes, TaskSchedule schedule, DateTime now)
    {
        var at = Array.FindIndex(notes, note => note.Describes(schedule));
        if (at < 0)
        {
            return true;
        }

        var interval = at == 0 ? TimeSpan.FromHours(1) : TimeSpan.FromMinutes(1);
        return notes.Length > 1 && now - notes[at].Seen >= interval;
    }

    /// <summary>Puts the caller's schedule first, and drops those that are no longer in use.</summary>
    public static ScheduleNote[] With(ScheduleNote[] notes, TaskCall call, DateTime now)
    {
        var schedule = call.Schedule;
        var first = Array.Find(notes, note => note.Describes(schedule))?.First ?? schedule.DueAt(now);
        var others = Recent(notes, now).Where(note => !note.Describes(schedule)).Take(CountMax - 1);
        return [new(schedule.Cron, schedule.Zone, call.Machine, first, now), .. others];
    }

    public static IEnumerable<ScheduleNote> Recent(IEnumerable<ScheduleNote> notes, DateTime now) =>
        notes.Where(note => now - note.Seen < Life);
}
