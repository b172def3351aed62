using Kv.Node.Options;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Faults;

/// <summary>Sets one member's clock far ahead or behind, and corrects it: at the first start, at restarts and
/// while the member runs. The member often gets the leadership, because only a leader compacts.</summary>
internal sealed class WrongClock(World world)
{
    private const long Period = VirtualTime.Second / 2;

    private readonly Chance _chance = world.Chance.Fork();
    private readonly SimMember _member = world.Members[world.Swarm.WrongClockMember - 1];

    /// <summary>Gives a fifth of the clusters a wrong clock and a retention. All other clocks are right then,
    /// and no client compacts.</summary>
    public static SwarmOptions AddTo(SwarmOptions swarm)
    {
        var chance = new Chance(swarm.Seed ^ 0x636c6f636b);
        if (swarm.Members == 1 || !chance.Permille(200))
        {
            return swarm;
        }

        // Two voters are the hardest case, because no majority corrects the clock.
        var members = swarm.FarMember == 0 && chance.Permille(300) ? 2 : swarm.Members;
        return swarm with
        {
            Members = members,
            WrongClockMember = 1 + chance.Below(members),
            AutoCompaction = new(AutoCompactionOptions.Periodic, $"{chance.Between(5, 12)}s"),
            ClockDriftPermilleMax = 0,
            ClockJumpPermille = 0,
            CompactPermille = 0,
            SafetyTime = Math.Max(swarm.SafetyTime, 25 * VirtualTime.Second),
        };
    }

    /// <summary>Asks the current leader, if there is one, to hand over to a member.</summary>
    public static void MoveLeaderTo(World world, SimMember heir)
    {
        var leader = world.Serving.FirstOrDefault(member => member.Engine!.Leadership.IsHere);
        if (leader is not null && leader != heir && heir.Id != 0)
        {
            world.Call(Links.Clients, leader, isClient: true, MoveAsync, _ => { });
        }

        async Task<bool> MoveAsync(NodeServices? services)
        {
            await services!.Engine.Transfer.MoveToAsync(heir.Id, default);
            return true;
        }
    }

    /// <summary>The changes end with the other faults. The clock then keeps its last error.</summary>
    public void Begin()
    {
        SetClock();
        world.Events.After(Period, Step);
    }

    private void Step()
    {
        if (world.Links.IsHealed)
        {
            return;
        }

        if (_chance.Permille(150))
        {
            SetClock();
            if (_member.Process is not null && _chance.Permille(700))
            {
                _member.Kill(cutsPower: false);
                _member.Start();
            }
        }
        else if (_member.Services is not null && _chance.Permille(500))
        {
            MoveLeaderTo(world, _member);
        }

        world.Events.After(Period, Step);
    }

    private void SetClock()
    {
        var seconds = _chance.Pick([-1, 1]) * _chance.Pick([0, 4, 15, 365 * 86_400, 365 * 86_400]);
        _member.Clock.Offset = TimeSpan.FromSeconds(seconds);
        world.Log(_member, $"has a clock that is {seconds} s ahead");
    }
}
