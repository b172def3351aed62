using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Protocol;
using Kv.Common.Protos.Changes;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;

namespace Kv.Simulation.Runs;

/// <summary>Sends two large changes through one follower of a recovered cluster, under a
/// <see cref="ForwardingFault"/>. Once the fault has ended, both must end within a few election timeouts and
/// their transfer time. Only a lost change may be sent again.</summary>
internal sealed class ForwardingCheck(World world)
{
    /// <summary>Two such values exceed an ordinary request, so one change waits for the other.</summary>
    private const int ValueBytes = 800_000;

    private const int ChangeBytes = 2 * ValueBytes;

    /// <summary>For the round trips and syncs, which some seeds make slow compared to the timers.</summary>
    private const long Slack = 3 * VirtualTime.Second;

    private readonly long _election = world.Swarm.ElectionMs * VirtualTime.Millisecond;
    private readonly ForwardingFault _fault = world.Swarm.ForwardingFault;
    private readonly List<Answer<TxnResponse>> _answers = [];

    public void Run()
    {
        foreach (var member in world.Running)
        {
            member.Process!.HasSteadyDisk = true;
        }

        Simulator.RunFor(world, world.Swarm.SlowSyncMax);
        if (world.Serving.FirstOrDefault(IsFollower) is not { } follower)
        {
            return;
        }

        var term = follower.Engine!.Leadership.Term;
        world.Links.ForwardedBytes = 0;
        Send(follower, "first");
        Send(follower, "second");
        var limit = (5 * _election) + Slack + Inflict();
        var end = world.Events.Now + limit;
        while (_answers.Count < 2 && world.Events.Now < end && world.Observers.Broken is null)
        {
            Simulator.RunFor(world, VirtualTime.Second / 10);
        }

        Require(_answers.Count == 2, $"only {_answers.Count} ended within {TimeSpan.FromTicks(limit)}");
        // A new leader ends all waiting proposals.
        if (follower.Engine.Leadership.Term == term)
        {
            CheckOutcomes();
        }
    }

    private static bool IsFollower(SimMember member) =>
        member.Engine is { Store.State.HasChanges: true, Leadership: { IsHere: false, IsLearner: false } }
        && member.Engine.Leadership.Leader != 0
        && !member.IsGone
        && !member.HasLostData;

    /// <returns>The time that the transfer of both changes takes afterwards.</returns>
    private long Inflict()
    {
        if (_fault == ForwardingFault.ThinLink)
        {
            world.Links.ProposalBytesPerSecond = (long)ChangeLimits.BytesPerSecondMin;
            return 2 * ChangeBytes * VirtualTime.Second / world.Links.ProposalBytesPerSecond;
        }

        world.Links.DropsProposals = true;
        var end = world.Events.Now + Slack;
        while (world.Links.ForwardedBytes < ChangeBytes && world.Events.Now < end)
        {
            world.Events.RunUntil(world.Events.Now + (VirtualTime.Second / 100));
        }

        Simulator.RunFor(world, world.Chance.Between(0, 3 * _election));
        world.Links.DropsProposals = false;
        return 0;
    }

    private void CheckOutcomes()
    {
        var applied = _answers.Count(answer => answer.Value is { Succeeded: true });
        var errors = string.Join(", ", _answers.Select(answer => answer.Error?.Message));
        Require(applied == (_fault == ForwardingFault.LossWithoutId ? 1 : 2), $"{applied} applied: {errors}");
        var transfers = world.Links.ForwardedBytes / ChangeBytes;
        Require(transfers == (_fault == ForwardingFault.Loss ? 3 : 2), $"they were sent {transfers} times");
        world.Observers.Statistics.Count($"forwarding with {_fault}");
    }

    private void Send(SimMember follower, string name)
    {
        var request = new ApplyRequest { Txn = new() };
        if (_fault != ForwardingFault.LossWithoutId)
        {
            request.Id = ByteString.CopyFromUtf8(name.PadRight(16));
        }

        var value = new string('v', ValueBytes);
        request.Txn.Success.Add(Enumerable.Range(0, 2)
            .Select(i => new RequestOp { RequestPut = Requests.Put($"{name}{i}", value) }));
        world.Call(
            Links.Clients, follower, isClient: true,
            services => services!.Changes.ApplyAsync(request, Caller.Nobody, default).AsTask(), _answers.Add);
    }

    private void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw new Violation("liveness", $"two large changes under {_fault}: {problem}");
        }
    }
}
