using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Simulation.Runs;

/// <summary>A cluster with unequal disks, one client, and no operator.</summary>
internal sealed class SpaceRun(World world)
{
    private readonly Chance _chance = world.Chance.Fork();

    private enum SmallDisk
    {
        Dedicated,
        Shared,

        /// <summary>Another program leaves less than the reserve.</summary>
        Taken,
        Down,
    }

    /// <summary>Writes more than the smallest disk holds, deletes it, and compacts, twice.</summary>
    /// <exception cref="Violation">Writes stop without a warning or a reason, or do not resume.</exception>
    public void FillAndEmpty()
    {
        var small = world.Members.MinBy(member => member.Disk.Size)!;
        for (var round = 0; round < 2; round++)
        {
            AllAcceptWrites();
            var kind = world.Members.Count < 3
                ? SmallDisk.Dedicated
                : _chance.Pick(Enum.GetValues<SmallDisk>());
            world.Log(small, $"has the small disk: {kind}");
            world.Observers.Statistics.Count($"small disks {kind}");
            Pass(seconds: 20);
            small.Disk.ForeignBytes = kind switch
            {
                SmallDisk.Shared => small.Disk.Size / 4,
                SmallDisk.Taken => small.Disk.Size - small.Disk.UsedBytes - (small.Disk.Size / 10),
                _ => 0,
            };
            Pass(seconds: 16);
            if (kind == SmallDisk.Taken)
            {
                Require(!small.Engine!.Leadership.IsHere, "a leader with a full disk hands over");
                Require(IsReady(small), "a member that still takes entries is ready");
                Require(Put(small).Kind == AnswerKind.Value, "a member that is ready serves a write");
            }

            if (kind == SmallDisk.Down)
            {
                small.Kill(cutsPower: true);
            }

            var mustStop = kind == SmallDisk.Dedicated;
            var entry = _chance.Pick([.. world.Members.Where(member => member.Engine is not null)]);
            if (Fill(ref entry, small.Disk.Size) != mustStop)
            {
                // A burst can be faster than the member's reports. It then falls behind, and must recover.
                var isOverrun = mustStop && small.Engine?.Store.Capacity.IsSpent == true;
                Require(isOverrun, $"writes stop only for a dedicated disk ({kind})");
                world.Observers.Statistics.Count("dedicated disks overrun");
            }

            if (kind is SmallDisk.Shared or SmallDisk.Taken)
            {
                Until(() => !small.Engine!.Leadership.IsHere, "a leader with a full disk hands over");
                Require(
                    Put(small).Kind == AnswerKind.Value || !IsReady(small),
                    "a member serves a write, or is not ready");
            }

            if (_chance.Permille(300))
            {
                small.Kill(cutsPower: true);
            }

            small.Start();
            Pass(seconds: _chance.Pick([0, 15]));
            Until(
                () => Call(IsReady(entry) ? entry : Other(entry), EmptyAsync).Kind == AnswerKind.Value,
                "a deletion and a compaction succeed");
            if (kind == SmallDisk.Taken)
            {
                // Only an operator can return a reserve that another program has taken.
                Pass(seconds: 15);
                small.Disk.ForeignBytes = 0;
            }

            AllAcceptWrites();
        }
    }

    public void AllAcceptWrites()
    {
        foreach (var member in world.Members)
        {
            Until(() => Put(member).Kind == AnswerKind.Value, $"{member.Name} accepts a write");
        }
    }

    public Answer<bool> Put(SimMember member)
    {
        var value = new byte[world.Swarm.ValueBytes];
        _chance.NextBytes(value);
        var put = Requests.Put($"k{_chance.Below(world.Swarm.Keys)}", "");
        put.Value = ByteString.CopyFrom(value);
        return Put(member, put, Caller.Nobody);
    }

    public Answer<bool> Put(SimMember member, PutRequest put, Caller caller) =>
        Call(member, node => node.Kv.PutAsync(put, caller, default).AsTask());

    public void Pass(double seconds)
    {
        world.Events.RunUntil(world.Events.Now + (long)(seconds * VirtualTime.Second));
        if (world.Observers.Broken is { } broken)
        {
            throw broken;
        }
    }

    private static async Task EmptyAsync(NodeServices node)
    {
        var deleted = await node.Kv.DeleteRangeAsync(Requests.DeleteWriters(), Caller.Nobody, default);
        if (deleted.Header.Revision > node.Engine.Store.State.CompactRevision)
        {
            var compaction = new CompactionRequest { Revision = deleted.Header.Revision };
            await node.Kv.CompactAsync(compaction, Caller.Nobody, default);
        }
    }

    /// <summary>False if the member's disk makes <c>/readyz</c> fail.</summary>
    private static bool IsReady(SimMember member) =>
        member.Engine is { } engine && HealthProbe.ChecksOf(engine).Disk() is null;

    private SimMember Other(SimMember member) =>
        world.Members.FirstOrDefault(other => other != member) ?? member;

    /// <summary>Returns true if a write was refused for lack of space.</summary>
    /// <param name="entry">The member in use. The client leaves it if it refuses because of its
    /// own disk.</param>
    private bool Fill(ref SimMember entry, long bytes)
    {
        var isWarned = false;
        for (var failures = 0; entry.Engine!.Store.State.SizeBytes < bytes;)
        {
            var engine = entry.Engine;
            var isNearlyFull = engine.Quota.IsNearlyFull(engine.Store.State);
            var answer = Put(entry);
            if (answer.Error?.Message == EtcdErrors.NoSpace.Message)
            {
                Require(isWarned, "a write succeeds between the warning and the refusal");
                Require(engine.Store.State.SizeBytes > bytes / 8, "the store may use an eighth of the disk");
                return true;
            }

            if (answer.Error?.Message == EtcdErrors.MemberDiskFull.Message)
            {
                Require(entry.Disk.Size == bytes, "only the member with the small disk sends clients away");
                world.Observers.Statistics.Count("clients sent to another member");
                entry = Other(entry);
                continue;
            }

            isWarned |= isNearlyFull;
            Require(answer.Kind == AnswerKind.Value || ++failures < 200,
                $"writes succeed: {answer.Error?.Message}");
            Pass((double)_chance.Between(0, world.Swarm.ThinkMax) / VirtualTime.Second);
        }

        return false;
    }

    private Answer<bool> Call(SimMember member, Func<NodeServices, Task> request)
    {
        Answer<bool>? outcome = null;
        world.Call(Links.Clients, member, isClient: true, SendAsync, answer => outcome = answer);
        Until(() => outcome is not null, "a request returns", stepSeconds: 0.002);
        return outcome!;

        async Task<bool> SendAsync(NodeServices? services)
        {
            await request(services!);
            return true;
        }
    }

    private void Until(Func<bool> condition, string what, double stepSeconds = 0.5)
    {
        for (var end = world.Events.Now + (90 * VirtualTime.Second); !condition(); Pass(stepSeconds))
        {
            Require(world.Events.Now < end, what);
        }
    }

    private void Require(bool holds, string what)
    {
        if (!holds)
        {
            var members = world.Members.Select(member =>
                $"{member.Name} uses {member.Disk.UsedBytes} of {member.Disk.Size}, "
                + $"{member.Engine?.Store.Capacity}");
            throw new Violation("space", $"expected that {what}\n{string.Join('\n', members)}");
        }
    }
}
