using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Faults;

/// <summary>Injects faults ten times per second: processes are killed or paused, or lose power; links are cut or slow;
/// disks are full, hang, fail or misread data; clocks jump.</summary>
internal sealed class FaultInjector(World world)
{
    private const long Period = VirtualTime.Second / 10;

    private readonly SwarmOptions _swarm = world.Swarm;
    private readonly Chance _chance = world.Chance.Fork();
    private long _partitionEnds;
    private bool _isOver;

    /// <summary>While true, no new faults begin.</summary>
    public bool IsResting { get; set; }

    public void Begin() => world.Events.After(Period, Step);

    /// <summary>Ends all faults, and starts all members.</summary>
    public void End()
    {
        _isOver = true;
        world.Links.Heal();
        foreach (var member in world.Members)
        {
            member.Disk.IsFull = false;
            member.Disk.FailsSync = false;
            member.Disk.MisreadPermille = 0;
            member.Disk.HasBadValues = false;
            member.Disk.CutPowerAfter(int.MaxValue, () => { });
            member.Process?.Resume();
            member.Start();
        }
    }

    private void Step()
    {
        if (_isOver)
        {
            return;
        }

        Partitions();
        if (IsResting)
        {
            foreach (var member in world.Members)
            {
                (member.Disk.MisreadPermille, member.Disk.HasBadValues) = (0, false);
            }
        }
        else
        {
            Inject();
        }

        world.Events.After(Period, Step);
    }

    private void Inject()
    {
        SlowLinks();
        FaultLeader();
        LostDisk();
        var isPowerCut = _chance.Permille(_swarm.PowerCutAllPermille);
        foreach (var member in world.Members.Where(member => !member.IsGone).ToArray())
        {
            Processes(member, isPowerCut);
            Disks(member);
            Clocks(member);
        }
    }

    private void Partitions()
    {
        if (_partitionEnds > 0)
        {
            if (world.Events.Now >= _partitionEnds)
            {
                _partitionEnds = 0;
                SetCuts((_, _) => false);
            }
        }
        else if (!IsResting && _chance.Permille(_swarm.PartitionPermille))
        {
            _partitionEnds = world.Events.Now + _chance.Between(Period, _swarm.PartitionMax);
            Cut();
        }
    }

    /// <summary>Injects a fault into the leader. Without a lasting leader, different members get entries of many terms,
    /// which tests the commit rule (Raft figure 8).</summary>
    private void FaultLeader()
    {
        if (!_chance.Permille(_swarm.LeaderFaultPermille) || world.Members.FirstOrDefault(Leads) is not { } leader)
        {
            return;
        }

        if (_chance.Permille(500))
        {
            leader.Kill(cutsPower: _chance.Permille(500));
            world.RestartLater(leader);
        }
        else if (_partitionEnds == 0)
        {
            var other = _chance.Pick(world.Members).Number;
            _partitionEnds = world.Events.Now + _chance.Between(Period, 4 * _swarm.ElectionMs * VirtualTime.Millisecond);
            CutOff(number => number == leader.Number || number == other, isOneWay: false);
        }
    }

    /// <summary>Gives an empty disk to a member that all others know as started, and disconnects it, so that it cannot
    /// ask them. The other members must be able to work without it permanently; membership changes could prevent
    /// this.</summary>
    private void LostDisk()
    {
        if (_swarm.Members < 3 || _swarm.MembershipPermille > 0 || !_chance.Permille(_swarm.LostDiskPermille)
            || world.Members.Any(member => member.HasLostData))
        {
            return;
        }

        var victim = _chance.Pick(world.Members);
        if (world.Members.All(member => member == victim || KnowsAsStarted(member, victim)))
        {
            world.Log(victim, "now has an empty disk");
            world.Observers.Statistics.Count("lost disks");
            _partitionEnds = world.Events.Now + _chance.Between(Period, 10 * VirtualTime.Second);
            CutOff(number => number == victim.Number, isOneWay: false);
            victim.LoseData();
        }
    }

    private static bool KnowsAsStarted(SimMember member, SimMember other) =>
        member.Engine?.Store.State.Members.Any(known => new Uri(known.PeerUrls[0]) == other.Url && known.ClientUrls.Length > 0) == true;

    private void Cut()
    {
        var members = world.Members;
        var alone = _chance.Pick(members).Number;
        var other = _chance.Pick(members).Number;
        var side = _chance.NextBits();
        var isOneWay = _swarm.HasOneWayPartitions && _chance.Permille(500);
        Func<int, bool> isInside = _chance.Below(4) switch
        {
            0 => number => number == alone,
            1 => number => ((side >> number) & 1) == 1,
            2 when world.Members.FirstOrDefault(Leads) is { } leader => number => number == leader.Number,
            _ => number => number == alone || number == other,
        };
        CutOff(isInside, isOneWay);
    }

    private void CutOff(Func<int, bool> isInside, bool isOneWay)
    {
        if (world.Trace.IsKept)
        {
            var inside = string.Join(" ", world.Members.Where(m => isInside(m.Number)).Select(m => m.Name));
            world.Trace.Log("net", $"cut {(isOneWay ? "from" : "off")} {inside}");
        }

        // Clients are either outside the partition, or reach both sides.
        var sparesClients = _chance.Permille(500);
        SetCuts((from, to) =>
            !(sparesClients && (from == Links.Clients || to == Links.Clients))
            && ((isInside(from) && !isInside(to)) || (isInside(to) && !isInside(from) && !isOneWay)));
    }

    private static bool Leads(SimMember member) => member.Engine is { } engine && engine.Leadership.Leader == engine.Context.MemberId;

    private void SetCuts(Func<int, int, bool> isCut)
    {
        for (var from = 0; from <= world.Members.Count; from++)
        {
            for (var to = 0; to <= world.Members.Count; to++)
            {
                if (from != to && world.Links.IsCut(from, to) != isCut(from, to))
                {
                    world.Links.SetCut(from, to, isCut(from, to));
                }
            }
        }
    }

    private void SlowLinks()
    {
        if (_chance.Permille(_swarm.SlowLinkPermille))
        {
            world.Links.Slow(
                _chance.Below(world.Members.Count + 1), _chance.Below(world.Members.Count + 1),
                world.Events.Now + _chance.Between(Period, 5 * VirtualTime.Second));
        }
    }

    private void Processes(SimMember member, bool isPowerCut)
    {
        if (member.Process is not { } process)
        {
            return;
        }

        if (isPowerCut || _chance.Permille(_swarm.PowerCutPermille))
        {
            // Most power failures occur in the middle of a disk operation.
            if (!isPowerCut && _chance.Permille(700))
            {
                member.Disk.CutPowerAfter(_chance.Below(40), () => RestartAfterCut(member));
                return;
            }

            member.Kill(cutsPower: true);
            world.RestartLater(member);
        }
        else if (_chance.Permille(_swarm.KillPermille))
        {
            member.Kill(cutsPower: false);
            world.RestartLater(member);
        }
        else if (!process.IsPaused && _chance.Permille(_swarm.PausePermille))
        {
            process.Pause();
            world.Log(member, "is stopped");
            world.Events.After(_chance.Between(Period, _swarm.PauseMax), process.Resume);
        }
    }

    private void RestartAfterCut(SimMember member)
    {
        // The disk has already lost its power.
        member.Kill(cutsPower: false);
        world.RestartLater(member);
    }

    private void Disks(SimMember member)
    {
        if (_chance.Permille(_swarm.FailedSyncPermille))
        {
            member.Disk.FailsSync = true;
        }

        if (_chance.Permille(_swarm.HangPermille))
        {
            world.Log(member, "has a hung disk");
            member.Process?.Hang(_chance.Pick([SimProcess.LogThread, SimProcess.ApplierThread]), _chance.Between(Period, _swarm.PauseMax));
        }

        if (_chance.Permille(_swarm.FullDiskPermille))
        {
            member.Disk.IsFull = true;
            world.Log(member, "has a full disk");
            world.Events.After(_chance.Between(Period, 5 * VirtualTime.Second), () => member.Disk.IsFull = false);
        }

        member.Disk.MisreadPermille = member.Disk.MisreadPermille > 0 ? 0 : _chance.Permille(_swarm.MisreadPermille) ? 50 : 0;
        member.Disk.HasBadValues = _swarm.MisreadPermille > 0 && member.Number == 1;
    }

    private void Clocks(SimMember member)
    {
        if (_chance.Permille(_swarm.ClockJumpPermille))
        {
            member.Clock.Offset += TimeSpan.FromMilliseconds(_chance.Between(-600_000, 600_000));
        }
    }
}
