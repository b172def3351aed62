using Checking;
using Torture.Faults;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>The statistics of a run.</summary>
internal sealed class RunStatistics
{
    private readonly SortedDictionary<string, long[]> _operations = new(StringComparer.Ordinal);
    private readonly Dictionary<FaultKind, int> _faults = [];
    private long _watchEvents;
    private long _watches;
    private long _locks;
    private long _leases;
    private long _revisions;
    private long _agreements;
    private long _statesCompared;
    private long _syncsFailed;
    private long _syncsDelayed;
    private long _syncsHung;
    private long _wrongTimes;
    private long _misreads;
    private long _readsDelayed;
    private long _repairs;
    private long _logTransfers;
    private long _lostValues;

    public int Rounds { get; private set; }

    public void Add(Round round)
    {
        Rounds++;
        foreach (var operation in round.History.Operations)
        {
            var name = NameOf(operation.Request);
            _operations.TryAdd(name, new long[3]);
            _operations[name][operation.Outcome switch { Outcome.Ok => 0, Outcome.Failed => 1, _ => 2 }]++;
        }

        foreach (var fault in round.Faults)
        {
            _faults[fault.Kind] = _faults.GetValueOrDefault(fault.Kind) + 1;
        }

        _lostValues += round.History.Operations.Count(operation => operation.Error.StartsWith("DataLoss", StringComparison.Ordinal));
        _watches += round.History.Watches.Count;
        _watchEvents += round.History.Watches.Sum(watch => watch.Responses.Sum(response => (long)response.Events.Count));
        _locks += round.History.Locks.Count;
        _leases += round.History.Leases.Count;
        _revisions += round.Report.Revisions;
        _statesCompared += round.History.States.Count;
        _agreements += round.History.States.Select(state => (state.Hash, state.Compacted)).Distinct().Count() == 1 ? 1 : 0;
    }

    /// <summary>Adds the faults that really reached the members' systems, after their cluster has ended.</summary>
    public void Add(Cluster cluster)
    {
        _syncsFailed += cluster.Members.Sum(member => member.System.SyncsFailed);
        _syncsDelayed += cluster.Members.Sum(member => member.System.SyncsDelayed);
        _syncsHung += cluster.Members.Sum(member => member.System.SyncsHung);
        _wrongTimes += cluster.Members.Sum(member => member.System.WrongTimes);
        _misreads += cluster.Members.Sum(member => member.System.Misreads);
        _readsDelayed += cluster.Members.Sum(member => member.System.ReadsDelayed);
        _repairs += cluster.Members.Sum(member => member.CountLogged("replaced it with that of member"));
        _logTransfers += cluster.Members.Sum(member => member.CountLogged("sending the log from index"));
    }

    public void Print(TextWriter output)
    {
        output.WriteLine($"{"fault",-24}{"times",10}");
        foreach (var kind in Enum.GetValues<FaultKind>())
        {
            output.WriteLine($"{NameOf(kind),-24}{_faults.GetValueOrDefault(kind),10}");
        }

        output.WriteLine($"{"in all",-24}{_faults.Values.Sum(),10}");
        output.WriteLine($"({_syncsFailed:n0} syncs failed, {_syncsDelayed:n0} were slow, {_syncsHung:n0} hung; the clock was wrong in {_wrongTimes:n0} reads)");
        output.WriteLine(
            $"({_misreads:n0} reads of values were wrong, {_readsDelayed:n0} slow; {_repairs:n0} values came from other members, and {_lostValues:n0} requests found none)");
        output.WriteLine($"({_logTransfers:n0} times, a leader sent the log from its disk)");
        output.WriteLine();
        output.WriteLine($"{"operation",-24}{"answered",10}{"refused",10}{"unknown",10}");
        foreach (var (name, counts) in _operations)
        {
            output.WriteLine($"{name,-24}{counts[0],10:n0}{counts[1],10:n0}{counts[2],10:n0}");
        }

        output.WriteLine(
            $"{"in all",-24}{_operations.Values.Sum(counts => counts[0]),10:n0}{_operations.Values.Sum(counts => counts[1]),10:n0}{_operations.Values.Sum(counts => counts[2]),10:n0}");
        output.WriteLine(
            $"({_revisions:n0} revisions, {_watches:n0} watches with {_watchEvents:n0} events, {_leases:n0} leases, {_locks:n0} locks held)");
        output.WriteLine();
        output.WriteLine($"hashes of all members were equal at the end of {_agreements} of {Rounds} rounds ({_statesCompared} compared)");
    }

    private static string NameOf(Request request) => request switch
    {
        Put => "put",
        DeleteRange => "delete",
        ReadRange { Revision: > 0 } => "read of a revision",
        ReadRange { Serializable: true } => "read, serializable",
        ReadRange => "read, linearizable",
        Txn { Then: [Put { Value: "" }] } => "lock",
        Txn => "transaction",
        Compact => "compaction",
        GrantLease => "lease grant",
        _ => "lease revocation",
    };

    private static string NameOf(FaultKind kind) => kind switch
    {
        FaultKind.Kill => "kill -9",
        FaultKind.KillAll => "kill -9 of all",
        FaultKind.Restart => "orderly restart",
        FaultKind.Pause => "pause (SIGSTOP)",
        FaultKind.Partition => "partition",
        FaultKind.OneWay => "one-way partition",
        FaultKind.Loss => "packet loss",
        FaultKind.Delay => "delay",
        FaultKind.SlowLink => "slow link",
        FaultKind.ThinLink => "thin link, large puts",
        FaultKind.FullDisk => "full disk",
        FaultKind.FailedSync => "failed sync",
        FaultKind.SlowDisk => "slow disk",
        FaultKind.HungSync => "hung sync",
        FaultKind.FrozenDisk => "frozen file system",
        FaultKind.Misread => "misread values",
        FaultKind.ClockJump => "clock jump",
        FaultKind.MemberChange => "member replaced",
        FaultKind.Wipe => "wipe, kills in the join",
        FaultKind.AdoptJoin => "restart with --join",
        _ => "leadership transfer",
    };
}
