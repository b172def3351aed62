using Checking;
using Torture.Faults;
using Torture.Hosts;
using Torture.Workload;

namespace Torture.Runs;

/// <summary>A round on a cluster: load and faults for a while. Then all faults end, the cluster must recover, and all results of
/// the clients are checked. The next round starts with the final state of this one, so a run can have any length.</summary>
internal sealed class Round
{
    private static readonly LoadSize Size = new(Keys: 10, Leases: 2, Locks: 4, Followers: 2, RandomWatchers: 4);

    private readonly Cluster _cluster;
    private readonly Random _random;
    private readonly WorkloadContext _context;
    private readonly FaultPlan _plan;

    /// <param name="cluster">The cluster.</param>
    /// <param name="random">The source of randomness.</param>
    /// <param name="length">The duration of the faults.</param>
    /// <param name="plan">The faults.</param>
    /// <param name="before">The previous round; null for the first.</param>
    public Round(Cluster cluster, Random random, TimeSpan length, FaultPlan plan, Round? before)
    {
        (_cluster, _random, Length, _plan) = (cluster, random, length, plan);
        History = before is null ? new History() : new History(before.End, before.StillOpen);
        _context = new WorkloadContext(History, [.. cluster.Voters.Select(member => member.Endpoint)])
        {
            Learners = [.. cluster.Learners.Select(member => member.Endpoint)],

            // An etcd leader responds without asking the others, and may not know yet that one of them is the new leader. A
            // kvnode forwards the request to the member that it considers the leader, which may also be wrong shortly after it
            // was suspended or removed.
            KnowsLeases = (endpoint, called) => !cluster.Members.Any(member =>
                member.IsEtcd && (member.Name == endpoint.Name || member.ApartUntil > called - 1_000_000_000)),
        };
    }

    public TimeSpan Length { get; }

    /// <summary>The injected faults.</summary>
    public IReadOnlyList<Fault> Faults { get; private set; } = [];

    public History History { get; }

    public List<Violation> Violations { get; } = [];

    /// <summary>How long clients waited during a lasting fault; empty for other rounds.</summary>
    public string Availability { get; private set; } = "";

    /// <summary>The result of the checkers.</summary>
    public Report Report { get; private set; } = new();

    /// <summary>The final state of the round.</summary>
    private FinalState End => Report.Timeline?.End ?? History.Finals.MaxBy(final => final.Revision)!;

    /// <summary>Requests that may still take effect. Requests older than some minutes are omitted; their effect would be reported
    /// as a change without an author.</summary>
    private IReadOnlyList<Operation> StillOpen =>
    [
        .. (Report.Timeline?.Open ?? [.. History.Operations.Where(operation => operation.IsOpen)])
            .Where(operation => operation.CallTime > WorkloadContext.Now - 120_000_000_000),
    ];

    public async Task RunAsync()
    {
        using var load = new Load(_context, _random, Size);
        if (_plan.IsLasting)
        {
            Availability = await new AvailabilityCheck(_context, _cluster, _plan.Faults[0], Violations)
                .RunAsync(InjectFaultsAsync, new Random(_random.Next()));
        }
        else
        {
            await InjectFaultsAsync();
        }

        await load.EndWorkAsync();
        await new RecoveryCheck(_context, new Caller(_context, 0), Violations).RunAsync(load.Followers);
        await load.EndWatchesAsync();
        Report = HistoryCheck.Run(History);
        Violations.AddRange(Report.Violations);
        Violations.AddRange(UnknownErrors());
    }

    /// <summary>Errors from an unhandled exception, which etcd does not have.</summary>
    private IEnumerable<Violation> UnknownErrors() => History.Operations
        .Where(operation => operation.Error.Contains("Exception was thrown by handler", StringComparison.Ordinal))
        .Select(operation => new Violation("known-errors", $"{operation}"));

    private async Task InjectFaultsAsync()
    {
        using var faultsEnd = new CancellationTokenSource(Length);
        var injector = new FaultInjector(_cluster, new Operators(_cluster), _context);
        Faults = injector.Done;
        try
        {
            await injector.RunAsync(_plan, faultsEnd.Token);
            await Task.Delay(Timeout.Infinite, faultsEnd.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            Violations.Add(new Violation(RecoveryCheck.Recovers, e.Message));
        }

        foreach (var member in _cluster.Members.Where(member => member.HasCrashed))
        {
            Violations.Add(new Violation("no-crash", $"{member.Name} exited unexpectedly: {member.Process!.Log.Split('\n').LastOrDefault(line => line.Length > 0)}"));
        }
    }
}
