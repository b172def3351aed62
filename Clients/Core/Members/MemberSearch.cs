using Kv.Client.Core.Host;

namespace Kv.Client.Core.Members;

/// <param name="Member">Null if no member is usable.</param>
/// <param name="Errors">Why no member is usable.</param>
internal sealed record SearchResult(Member? Member, AttemptException[] Errors)
{
    public static string Describe(IEnumerable<AttemptException> errors) =>
        string.Join("; ", errors.GroupBy(error => error.Endpoint, (_, same) => same.First().Message));
}

/// <summary>Probes members one after the other, without waiting for slow ones. Finds the first member that
/// is ready, or otherwise one without a leader, which still serves some calls.</summary>
internal sealed class MemberSearch(ClientContext client, Member[] order)
{
    /// <summary>A load balancer may lead the next connection to the right cluster.</summary>
    public const int MismatchesPerLink = 5;

    /// <summary>After this time, a search reports slow members, and accepts one without a leader.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(800);

    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(150);

    private readonly Queue<Member> _untried = new(order);
    private readonly Dictionary<Member, Probe> _failed = [];
    private int _mismatches;

    private IEnumerable<Probe> Candidates => _failed.Values.Where(probe => !probe.Error!.IsWrongCluster);

    public async Task<SearchResult> RunAsync()
    {
        using var scope = new Scope(CancellationToken.None);
        var (runtime, isSingle) = (client.Runtime, client.Members.IsSingle);
        var headStart = isSingle ? client.Options.FailoverTimeout.Times(0.5) : HeadStart;
        var slow = runtime.SleepAsync(SlowAfter, scope.Token);
        List<Task> running = [slow];
        while (!IsOver(slow.IsCompleted, isSingle))
        {
            if (_untried.Count > 0)
            {
                running.Add(_untried.Dequeue().ProbeAsync());
            }

            var next = runtime.SleepAsync(_untried.Count > 0 ? headStart : Durations.Forever, scope.Token);
            var ended = await Task.WhenAny([.. running, next]).ConfigureAwait(false);
            running.Remove(ended);
            if (ended == slow)
            {
                ReportSlowMembers();
            }
            else if (ended is Task<Probe> probing)
            {
                var probe = await probing.ConfigureAwait(false);
                if (probe.Error is null)
                {
                    return new(probe.Member, []);
                }

                _failed[probe.Member] = probe;
                _mismatches += probe.Error.IsWrongCluster ? 1 : 0;
                // The member may recover while the search waits for a frozen one.
                running.Add(ProbeLaterAsync(probe.Member, scope.Token));
            }
        }

        var leaderless = Candidates.FirstOrDefault(probe => probe.Responds)?.Member;
        return new(leaderless, [.. _failed.Values.Select(probe => probe.Error!)]);
    }

    private bool IsOver(bool isSlow, bool isSingle)
    {
        if (_failed.Count == order.Length)
        {
            return Candidates.Any() || _mismatches >= order.Length * MismatchesPerLink;
        }

        return isSlow && _untried.Count == 0 && Candidates.Any(probe => probe.Responds || isSingle);
    }

    private void ReportSlowMembers()
    {
        foreach (var same in order.Except(_untried).Except(_failed.Keys).GroupBy(member => member.Address))
        {
            client.Options.Observer.ProbeDelayed(same.First().Link);
        }
    }

    private async Task<Probe> ProbeLaterAsync(Member member, CancellationToken stop)
    {
        await client.PauseAsync(stop).ConfigureAwait(false);
        var endless = new Deadline(client.Runtime, Durations.Forever);
        return await member.WaitAsync(member.ProbeAsync(), endless, stop).ConfigureAwait(false);
    }
}
