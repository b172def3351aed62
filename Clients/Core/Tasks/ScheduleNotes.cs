namespace Kv.Client.Core.Tasks;

/// <summary>Keeps track of the schedules with which machines call a task. They differ during a
/// rollout.</summary>
internal static class ScheduleNotes
{
    private const int CountMax = 4;

    /// <summary>Long enough for a machine that calls once a day.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromHours(25);

    /// <summary>Returns whether a call that runs nothing must still record its schedule. Most calls need no
    /// write, even while machines disagree.</summary>
    public static bool IsOutdated(ScheduleNote[] notes, TaskCall call, DateTime now)
    {
        if (Find(notes, call.Schedule, now) is not { } note)
        {
            return true;
        }

        var age = now - note.Seen;
        if (note != notes[0] || note.StartWithin != call.StartWithin)
        {
            return age >= TimeSpan.FromMinutes(1);
        }

        return notes.Length > 1 && age >= TimeSpan.FromHours(1);
    }

    /// <summary>Returns null for a schedule that is new, or that returns after a long time.</summary>
    public static ScheduleNote? Find(ScheduleNote[] notes, TaskSchedule schedule, DateTime now) =>
        notes.Take(1).Concat(Recent(notes, now)).FirstOrDefault(note => note.Describes(schedule));

    /// <summary>Puts the caller's schedule first, and drops those that are no longer in use.</summary>
    public static ScheduleNote[] With(ScheduleNote[] notes, TaskCall call, DateTime now)
    {
        var schedule = call.Schedule;
        var since = Find(notes, schedule, now)?.Since ?? now;
        var own = new ScheduleNote(schedule.Cron, schedule.Zone, call.Machine, since, now)
        {
            StartWithin = call.StartWithin,
        };
        var others = Recent(notes, now).Where(note => !note.Describes(schedule)).Take(CountMax - 1);
        return [own, .. others];
    }

    public static IEnumerable<ScheduleNote> Recent(IEnumerable<ScheduleNote> notes, DateTime now) =>
        notes.Where(note => now - note.Seen < Life);
}
