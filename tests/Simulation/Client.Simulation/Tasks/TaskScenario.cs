namespace Kv.ClientSimulation;

/// <summary>A mistake that the checks must find. The model or the runner imitates it, so the core has no code
/// for it.</summary>
internal enum TaskBug
{
    None,
    WritesWithoutCondition,
    IgnoresTheLock,
    UsesItsOwnClock,
    MakesAnExtraAttempt,
    IgnoresTheExitCode,
    IgnoresTheTimeZone,
}

/// <summary>What a seed chooses for a run with a scheduled task, and the cluster's time of day. That time can
/// run much faster than the timers, so that a short run spans a change of daylight saving time.</summary>
internal sealed class TaskScenario
{
    public const string Name = "job";

    /// <summary>The time that a member reports is at most this far behind.</summary>
    public static readonly TimeSpan LagMax = TimeSpan.FromSeconds(2);

    private readonly World _world;
    private readonly DateTime _begin;
    private readonly int _speed;
    private readonly TimeSpan _rescheduling;

    public TaskScenario(World world, TaskBug bug)
    {
        var chance = world.Chance;
        (_world, Bug, MaxAttempts) = (world, bug, chance.Pick([1, 1, 2, 3]));
        _speed = chance.Pick([1, 900, 7_200]);
        _begin = chance.Pick(Timetable.ClockChanges) - (chance.Milliseconds(1_000, 8_000) * _speed);
        Timetable[] choices = _speed switch
        {
            1 => [Timetable.EverySeconds(2), Timetable.EverySeconds(3), Timetable.EverySeconds(5)],
            900 => [Timetable.At(30, 2), Timetable.At(30, 1, 2, 3), new("0 * * * *", TimeSpan.FromHours(1))],
            _ => [Timetable.At(30, 2), Timetable.At(0, 1), Timetable.At(15, 4)],
        };
        Timetables =
            [.. Enumerable.Range(0, chance.Between(1, 2)).Select(_ => chance.Pick(choices)).Distinct()];
        (Ledger, Orders) = (new(world, this), new(world, this));
        (Restarts, Suspends, BrokenPercent) = (chance.Percent(60), chance.Percent(30), chance.Pick([0, 25]));
        StartWithin = chance.Percent(30) ? TimeSpan.FromSeconds(_speed) : null;
        TimeLimit = chance.Percent(30) ? TimeSpan.FromSeconds(3) : null;
        _rescheduling = chance.Percent(50) ? chance.Milliseconds(1, 15_000) : TimeSpan.MaxValue;
        var schedules = string.Join(" and ", Timetables.Select(one => one.Cron));
        world.Loop.Trace?.Invoke($"{schedules} from {_begin:s} at speed {_speed}, {MaxAttempts} attempts");
    }

    public TaskBug Bug { get; }

    public int MaxAttempts { get; }

    /// <summary>With two, each new process takes either schedule.</summary>
    public Timetable[] Timetables { get; }

    /// <summary>The schedule that all processes have changed to; null before that change.</summary>
    public Timetable? Rescheduled => _world.Loop.Now >= _rescheduling ? Timetables[^1] : null;

    public bool Restarts { get; }

    public bool Suspends { get; }

    /// <summary>How often a process cannot start the script.</summary>
    public int BrokenPercent { get; }

    public TimeSpan? StartWithin { get; }

    public TimeSpan? TimeLimit { get; }

    public TaskLedger Ledger { get; }

    public TaskOrders Orders { get; }

    public DateTime Now => _begin + (_world.Loop.Now * _speed);

    /// <summary>A member confirms a time that has passed, or knows too few clocks.</summary>
    public ClockResponse ClockOf(Server server)
    {
        if (!server.HasLeader && _world.Chance.Percent(50))
        {
            return new() { Time = -1 };
        }

        var lag = _world.Chance.Milliseconds(0, _world.HasFaults ? _world.Chance.Pick([5, 1_500]) : 0);
        var error = Bug == TaskBug.UsesItsOwnClock ? TimeSpan.FromDays(1) : -lag;
        return new() { Time = TaskTimes.ToMilliseconds(Now + error) };
    }

    /// <summary>Returns the request that a client with the bug would have sent.</summary>
    public object Distort(object request) => (Bug, request) switch
    {
        (TaskBug.WritesWithoutCondition, TxnRequest txn) => new TxnRequest { Success = txn.Success },
        (TaskBug.IgnoresTheLock, RangeRequest) => new RangeRequest { Key = TaskKeys.Record(Name) },
        (TaskBug.IgnoresTheLock, TxnRequest txn) =>
            new TxnRequest { Compare = [txn.Compare[0]], Success = txn.Success, Failure = txn.Failure },
        _ => request,
    };
}
