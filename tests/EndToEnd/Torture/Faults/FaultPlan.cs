namespace Torture.Faults;

/// <summary>The faults of a round, which are planned before it starts. They may overlap.</summary>
/// <param name="Faults">The faults in chronological order.</param>
/// <param name="OccupiedMax">The maximum number of members that may be down, suspended or full at the same time; usually a
/// minority.</param>
internal sealed record FaultPlan(IReadOnlyList<Fault> Faults, int OccupiedMax)
{
    /// <summary>The relative frequency of each kind.</summary>
    private static readonly (FaultKind Kind, int Weight)[] Weights =
    [
        (FaultKind.Kill, 7), (FaultKind.KillAll, 1), (FaultKind.Restart, 3), (FaultKind.Pause, 5), (FaultKind.Partition, 6),
        (FaultKind.OneWay, 4), (FaultKind.Loss, 3), (FaultKind.Delay, 3), (FaultKind.FullDisk, 4), (FaultKind.FailedSync, 4),
        (FaultKind.SlowDisk, 3), (FaultKind.Misread, 5), (FaultKind.ClockJump, 4), (FaultKind.MemberChange, 2), (FaultKind.Transfer, 4),
        (FaultKind.HungSync, 3), (FaultKind.FrozenDisk, 3), (FaultKind.SlowLink, 2), (FaultKind.ThinLink, 1),
    ];

    /// <summary>The kinds for <see cref="Lasting"/>.</summary>
    public static FaultKind[] LastingKinds { get; } =
    [
        FaultKind.HungSync, FaultKind.SlowLink, FaultKind.ThinLink, FaultKind.FrozenDisk, FaultKind.Partition, FaultKind.Pause, FaultKind.Kill,
    ];

    /// <summary>True if the plan has a single fault, during which the cluster must stay available.</summary>
    public bool IsLasting { get; private init; }

    /// <summary>Creates a plan with one fault that lasts until the end of the round, and leaves a majority healthy.</summary>
    public static FaultPlan Lasting(FaultKind kind, int member, TimeSpan length)
    {
        var at = TimeSpan.FromSeconds(1);
        return new FaultPlan([new Fault(kind, at, length - at, [member], Strength: 1)], OccupiedMax: 1) { IsLasting = true };
    }

    public static FaultPlan AdoptJoin(int members) =>
        new([new Fault(FaultKind.AdoptJoin, TimeSpan.FromSeconds(1), TimeSpan.Zero, [.. Enumerable.Range(0, members)], Strength: 1)], members);

    /// <summary>Starts the round with a wipe, and drops replacements by an operator. Two members without data could be a majority.</summary>
    public FaultPlan WithWipe(int member, double strength) => this with
    {
        Faults = [new Fault(FaultKind.Wipe, TimeSpan.Zero, TimeSpan.Zero, [member], strength), .. Faults.Where(fault => fault.Kind != FaultKind.MemberChange)],

        // The others must also fail during the join.
        OccupiedMax = OccupiedMax + 1,
    };

    /// <summary>Creates a random plan.</summary>
    /// <param name="random">The source of randomness.</param>
    /// <param name="members">The number of members.</param>
    /// <param name="length">The length of the round.</param>
    /// <param name="spared">A member whose process must not end.</param>
    public static FaultPlan Draw(Random random, int members, TimeSpan length, int? spared)
    {
        var pauseMax = 0.5 + (random.NextDouble() * 4);
        var faults = new List<Fault>();
        for (var at = Pause(); at < length - TimeSpan.FromSeconds(1); at += Pause())
        {
            var fault = DrawOne(random, at, members);
            if (!fault.EndsProcesses || !fault.Members.Contains(spared ?? -1))
            {
                faults.Add(fault);
            }
        }

        return new FaultPlan(faults, random.NextDouble() < 0.2 ? members : (members - 1) / 2);

        TimeSpan Pause() => TimeSpan.FromSeconds(0.2 + (random.NextDouble() * pauseMax));
    }

    private static Fault DrawOne(Random random, TimeSpan at, int members)
    {
        var drawn = random.Next(Weights.Sum(item => item.Weight));
        var kind = Weights.First(item => (drawn -= item.Weight) < 0).Kind;
        var all = Enumerable.Range(0, members).ToArray();
        random.Shuffle(all);
        var chosen = kind switch
        {
            FaultKind.KillAll => all,
            FaultKind.Partition => all[..random.Next(1, members)],
            _ => all[..1],
        };
        return new Fault(kind, at, TimeSpan.FromSeconds(0.3 + (Math.Pow(random.NextDouble(), 2) * 8)), chosen, random.NextDouble());
    }
}
