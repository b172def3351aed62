// A request whose client has given up may be executed only if a leader had appended it by then. Otherwise it could
// leave a queue later and undo writes that were acknowledged in the meantime.
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;
using PutOperation = Kv.Core.Mvcc.Operation.Put;

namespace Kv.Simulation.Checkers;

internal sealed class AbandonedRequests(World world)
{
    /// <summary>When, and by which leader, each value was last appended. No two commands write the same
    /// value.</summary>
    private readonly Dictionary<string, (long Time, SimMember Leader)> _appended = new(StringComparer.Ordinal);

    private readonly Dictionary<SimMember, (ulong Term, ulong Index)> _seen = [];

    /// <summary>Called after a leader has run.</summary>
    public void OnLeader(SimMember member, RaftState raft)
    {
        var (log, term) = (raft.Node.Log, raft.Node.Term);
        var seen = _seen.GetValueOrDefault(member) is var last && last.Term == term ? last.Index : 0;
        for (var index = log.LastIndex; index > seen && index >= log.FirstIndex && log[index].Term == term; index--)
        {
            if (CommandCodec.TryDecode(log[index].Data, out _, out var command, out _))
            {
                foreach (var value in ValuesOf(command))
                {
                    _appended[value] = (world.Events.Now, member);
                }
            }
        }

        _seen[member] = (term, log.LastIndex);
    }

    /// <exception cref="Violation">A request was appended after its client had given up.</exception>
    public void Check(IEnumerable<Operation> operations)
    {
        foreach (var operation in operations)
        {
            foreach (var value in Linearizability.ValuesOf(operation.Request))
            {
                if (_appended.TryGetValue(value, out var entry) && entry.Time > LatestOf(operation, entry.Leader))
                {
                    throw new Violation(
                        "given-up",
                        $"appended by {entry.Leader.Name} at {entry.Time}, and client {operation.Client} called {operation.Member.Name} at "
                        + $"{operation.Called}, timeout {operation.TimeLimit}, cancelled at {operation.Cancelled}: {operation.Request}");
                }
            }
        }
    }

    /// <summary>The latest time at which the request may be appended. The receiving member counts the timeout from the
    /// arrival of the request, by its own clock, and notices a pause of its process after two heartbeats. It cannot
    /// cancel a forwarded request, but that carries its deadline.</summary>
    private long LatestOf(Operation operation, SimMember leader)
    {
        var swarm = world.Swarm;
        var timeLimit = operation.TimeLimit ?? ((5 * VirtualTime.Second) + (2 * swarm.ElectionMs * VirtualTime.Millisecond));
        var deadline = operation.Called + (timeLimit / 1000 * (1000 + (2 * swarm.ClockDriftPermilleMax)))
            + swarm.NetworkDelayMax + swarm.SlowLinkDelay + (3 * swarm.HeartbeatMs * VirtualTime.Millisecond);
        return leader == operation.Member ? Math.Min(deadline, operation.Cancelled) : deadline;
    }

    private static IEnumerable<string> ValuesOf(Command command) => command switch
    {
        Command.Put put => [Ledger.TextOf(put.Request.Value)],
        Command.Txn txn => txn.Request.Success.OfType<PutOperation>().Select(write => Ledger.TextOf(write.Put.Value)),
        _ => [],
    };
}
