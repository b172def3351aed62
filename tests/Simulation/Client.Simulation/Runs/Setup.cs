namespace Kv.ClientSimulation;

/// <summary>What a seed chooses before its run. Each seed enables only some faults, because a fault that is
/// always present hides the bugs that need its absence.</summary>
internal sealed record Setup(int Members, int Clients, int LockLimit, TimeSpan FaultTime, Fault[] Faults)
{
    /// <summary>etcd ignores the id of a profile, and sends no frequent progress notifications.</summary>
    public bool IsEtcd { get; init; }

    public bool HasBalancer { get; init; }

    public bool HasLogins { get; init; }

    public int Keys { get; init; }

    /// <summary>A member refuses to return more keys of the data at once.</summary>
    public int ResponseRowsMax { get; init; }

    public int DelayPercent { get; init; }

    public int DropPercent { get; init; }

    public int CutPercent { get; init; }

    /// <summary>How often a member returns an error for a write, before or after it has applied it.</summary>
    public int ErrorPercent { get; init; }

    public static Setup Choose(Chance chance)
    {
        var (keys, rowsMax) = chance.Pick([(4, int.MaxValue), (12, 6), (80, int.MaxValue)]);
        return new(
            Members: chance.Between(1, 5),
            Clients: chance.Between(2, 4),
            LockLimit: chance.Percent(50) ? 1 : chance.Between(2, 8),
            FaultTime: chance.Milliseconds(8_000, 25_000),
            Faults: [.. Enum.GetValues<Fault>().Where(_ => chance.Percent(40))])
        {
            IsEtcd = chance.Percent(25),
            HasBalancer = chance.Percent(25),
            HasLogins = chance.Percent(50),
            Keys = keys,
            ResponseRowsMax = rowsMax,
            DelayPercent = chance.Pick([0, 2, 10]),
            DropPercent = chance.Pick([0, 0, 1, 4]),
            CutPercent = chance.Pick([0, 0, 1, 5]),
            ErrorPercent = chance.Pick([0, 0, 5]),
        };
    }
}
