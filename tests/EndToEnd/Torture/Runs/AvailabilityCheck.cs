using System.Diagnostics;
using Checking;
using Torture.Faults;
using Torture.Hosts;
using Torture.Workload;

namespace Torture.Runs;

/// <summary>Checks that the healthy majority keeps serving clients during a lasting fault.</summary>
internal sealed class AvailabilityCheck(WorkloadContext context, Cluster cluster, Fault fault, List<Violation> violations)
{
    /// <summary>The rule that reads, writes and renewals through each healthy member succeed within <see cref="Limit"/>, including
    /// retries.</summary>
    private const string Available = "available";

    /// <summary>The rule that a lease does not expire while its holder sends renewals to the healthy members in time.</summary>
    private const string LeaseSurvives = "lease-survives";

    private const int LeaseSeconds = 5;

    /// <summary>Enough to detect the fault and to repeat an election.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Endpoint[] _healthy =
    [
        .. cluster.Voters.Where(member => fault.Kind == FaultKind.ThinLink || !fault.Members.Contains(member.Host)).Select(member => member.Endpoint),
    ];

    /// <summary>Sends requests while the fault is injected.</summary>
    /// <returns>A summary of the longest waits.</returns>
    public async Task<string> RunAsync(Func<Task> injectAsync, Random random)
    {
        LeaseRecord? granted = null;
        if (!await Polling.UntilAsync(Limit, async () => (granted = await context.NewCaller().GrantAsync(_healthy[0], random, LeaseSeconds)) is not null))
        {
            violations.Add(new Violation(Available, $"{_healthy[0].Name} grants no lease, although there is no fault"));
            return "";
        }

        var lease = granted!.Id;
        await using var holder = new LeaseHolder(lease, _healthy);
        var injecting = injectAsync();
        var reads = MeasureAsync(endpoint => SucceedsAsync(endpoint, new ReadRange(new KeyRange("probe"))), injecting);
        var writes = MeasureAsync(endpoint => SucceedsAsync(endpoint, new Put("probe", $"{WorkloadContext.Now}")), injecting);
        var renewals = MeasureAsync(async endpoint => await LeaseHolder.RenewAsync(endpoint.Client, lease) is not null, injecting);
        await injecting;

        // The log is ordered, so writes cannot overtake the large puts.
        var writeLimit = fault.Kind == FaultKind.ThinLink ? Limit + FaultInjector.BulkTime : Limit;
        string[] waits = [Judge("read", await reads, Limit), Judge("write", await writes, writeLimit), Judge("renewal", await renewals, Limit)];
        var summary = $"{fault}; longest waits: {string.Join(", ", waits)}";

        // A revocation may still be on its way, so check only after a later write.
        long? seconds = null;
        await Polling.UntilAsync(Limit, async () =>
            await SucceedsAsync(_healthy[0], new Put("probe", $"{WorkloadContext.Now}"))
            && (seconds = await LeaseHolder.RenewAsync(_healthy[0].Client, lease)) is not null);
        if (holder.LongestPause.TotalSeconds > LeaseSeconds / 2.0)
        {
            return $"{summary}; lease not checked, because its holder stalled";
        }

        if (seconds is not > 0)
        {
            violations.Add(seconds is null
                ? new Violation(Available, $"{_healthy[0].Name} serves no writes or renewals after the fault ({fault})")
                : new Violation(LeaseSurvives, $"lease {lease:x} expired, although it was renewed in time ({fault})"));
        }

        return summary;
    }

    private async Task<bool> SucceedsAsync(Endpoint endpoint, Request request) =>
        (await context.NewCaller().AskAsync(endpoint, request)).Outcome == Outcome.Ok;

    /// <summary>Returns the longest time without a success for each healthy member.</summary>
    private Task<(string Member, TimeSpan Wait)[]> MeasureAsync(Func<Endpoint, Task<bool>> tryAsync, Task injecting) =>
        Task.WhenAll(_healthy.Select(async endpoint =>
        {
            var (wait, longest) = (Stopwatch.StartNew(), TimeSpan.Zero);
            while (!injecting.IsCompleted)
            {
                var hasSucceeded = await tryAsync(endpoint);
                longest = wait.Elapsed > longest ? wait.Elapsed : longest;
                await Task.Delay(Pause);
                if (hasSucceeded)
                {
                    wait.Restart();
                }
            }

            return (endpoint.Name, longest);
        }));

    private string Judge(string request, (string Member, TimeSpan Wait)[] waits, TimeSpan limit)
    {
        var (member, wait) = waits.MaxBy(item => item.Wait);
        if (wait > limit)
        {
            violations.Add(new Violation(Available, $"no {request} through {member} succeeded for {wait.TotalSeconds:f1} s ({fault})"));
        }

        return $"{request} {wait.TotalSeconds:f1} s";
    }
}
