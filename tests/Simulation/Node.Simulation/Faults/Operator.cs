using Kv.Node.Engine.Membership;
using Kv.Node.Options;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Faults;

/// <summary>Changes the cluster like an operator, independent of faults: adds, promotes and removes members, and
/// transfers leadership. A new member starts once the cluster knows it; a removed one does not start again.</summary>
internal sealed class Operator(World world)
{
    private const long Period = VirtualTime.Second / 5;

    private readonly Chance _chance = world.Chance.Fork();
    private readonly HashSet<SimMember> _known = [];
    private readonly List<SimMember> _added = [];
    private bool _isOver;
    private bool _removesEtcd;

    public void Begin() => world.Events.After(Period, Step);

    /// <summary>Prevents further changes.</summary>
    public void End() => _isOver = true;

    public void RemoveEtcd() => _removesEtcd = true;

    private void Step()
    {
        StartAndNotifyMembers();
        if (_removesEtcd && world.Members.FirstOrDefault(member => member.IsOfEtcd && !member.IsGone) is { Engine: { } engine })
        {
            Ask(_chance.Pick([.. world.Running]), MembershipRequest.Remove(engine.Context.MemberId));
        }

        if (world.Members.Count < world.Swarm.Members + world.Swarm.Learners && world.Members.All(member => member.Services is not null))
        {
            Add(world.Members[0], isLearner: true);
        }

        if (!_isOver && _chance.Permille(world.Swarm.MembershipPermille))
        {
            Change();
        }

        if (!_isOver && _chance.Permille(world.Swarm.TransferPermille))
        {
            Transfer();
        }

        world.Events.After(Period, Step);
    }

    private void Change()
    {
        var members = world.Members.Where(member => !member.IsGone && _known.Contains(member)).ToArray();
        var asked = _chance.Pick(world.Members);
        switch (_chance.Below(4))
        {
            case 0 or 1 when members.Length + _added.Count < world.Swarm.MembersMax:
                Add(asked, isLearner: _chance.Permille(500));
                break;
            case 2 when IdOf(_chance.Pick(world.Members)) is { } learner:
                Ask(asked, MembershipRequest.Promote(learner));
                break;
            case 3 when members.Length > 1 && _chance.Pick(Removable(members)) is { Engine: { } engine } removed:
                // etcd has no message for the commit index alone. If a member leaves that alone knows of a commit and
                // has more entries than the others, they cannot elect a leader without it. So a leader first transfers
                // leadership, and one of two members stays.
                if (removed.IsOfEtcd && (engine.Leadership.Leader == engine.Context.MemberId || engine.Store.State.Configuration.Voters.Length == 2))
                {
                    Transfer();
                }
                else
                {
                    Ask(asked, MembershipRequest.Remove(engine.Context.MemberId));
                }

                break;
            default:
                break;
        }
    }

    private void Add(SimMember asked, bool isLearner)
    {
        var added = world.AddMember([], isJoining: true);
        _added.Add(added);
        Ask(asked, MembershipRequest.Add([added.Url.OriginalString.TrimEnd('/')], isLearner));
    }

    /// <summary>While there are etcd members, only these are removed. One Kv member always stays to take
    /// over.</summary>
    private SimMember[] Removable(SimMember[] members) =>
        members.Any(member => member.IsOfEtcd) && _chance.Permille(700) ? [.. members.Where(member => member.IsOfEtcd)]
        : world.Members.Any(member => member.IsOfEtcd && !member.IsGone)
            ? [.. members.Where(member => member.Number != world.Swarm.Members)]
            : members;

    private static ulong? IdOf(SimMember member) => member.Engine?.Context.MemberId;

    private void Ask(SimMember asked, MembershipRequest request)
    {
        if (world.Trace.IsKept)
        {
            world.Trace.Log("op", $"asks {asked.Name} to {request.Action} {request.Id:x} {string.Join(" ", request.PeerUrls)}");
        }

        world.Call(
            Links.Clients, asked, isClient: true, services => services!.Engine.Membership.ChangeAsync(request, default).AsTask(),
            answer => world.Observers.Statistics.Count(answer.Kind == AnswerKind.Value ? "changes" : "changes not made"));
    }

    private void Transfer()
    {
        var leader = world.Serving.FirstOrDefault(member => member.Engine!.Leadership.Leader == member.Engine.Context.MemberId);
        if (leader is not null && IdOf(_chance.Pick(world.Members)) is { } heir)
        {
            world.Log(leader, $"transfers leadership to {heir:x}");
            world.Call(
                Links.Clients, leader, isClient: true,
                async services =>
                {
                    await services!.Engine.Transfer.MoveToAsync(heir, default);
                    return true;
                },
                answer => world.Observers.Statistics.Count(answer.Kind == AnswerKind.Value ? "transfers" : "transfers not made"));
        }
    }

    /// <summary>Starts each new member once the cluster knows it, and notifies removed ones.</summary>
    private void StartAndNotifyMembers()
    {
        var newest = world.Running.Where(member => member.Engine is not null).MaxBy(member => member.Engine!.Store.State.AppliedIndex);
        if (newest?.Engine is not { } engine || engine.Store.State.Members.Count == 0)
        {
            return;
        }

        var urls = engine.Store.State.Members.ToDictionary(member => new Uri(member.PeerUrls[0]));
        foreach (var member in world.Members.Where(member => !member.IsGone))
        {
            if (urls.ContainsKey(member.Url))
            {
                _known.Add(member);
                if (!member.HasData && member.IsJoining)
                {
                    member.SetInitialCluster([.. urls.Keys.Select(url => new InitialMember(world.Find(url)!.Name, [url]))]);
                }

                if (_added.Remove(member))
                {
                    member.Start();
                }
            }
            else if (_known.Contains(member))
            {
                NotifyRemoved(member);
            }
        }
    }

    /// <summary>Notifies a removed member, as happens when it connects to another member.</summary>
    private void NotifyRemoved(SimMember member)
    {
        if (member.Engine is not { } engine)
        {
            return;
        }

        var informant = world.Serving.FirstOrDefault(other =>
            other != member && other.Engine!.Store.State.RemovedMembers.Contains(engine.Context.MemberId) && !world.Links.IsCut(other.Number, member.Number)
            && !world.Links.IsCut(member.Number, other.Number));
        if (informant is not null)
        {
            // The process may be paused, and notice this later.
            var informantId = informant.Engine!.Context.MemberId;
            member.Process!.Run(() => member.Handler?.RemovalConfirmed(informantId));
        }
    }
}
