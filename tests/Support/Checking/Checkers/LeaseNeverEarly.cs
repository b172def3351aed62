using Checking.Search;

namespace Checking.Checkers;

/// <summary>Checks that leases do not expire early. A lease lives for at least its time to live, counted from when the
/// client sent its last successful renewal. It may live longer: a new leader restarts the time, and members may be
/// paused. Expiry is not reported, but a lease has expired once any client sees the revision that removed its
/// keys.</summary>
public static class LeaseNeverEarly
{
    /// <summary>Finds leases that were seen expired too early. <paramref name="skew"/>: how much faster than the
    /// holder's clock the servers' clocks may have run during one time to live, in nanoseconds.</summary>
    public static IEnumerable<Violation> Check(History history, long skew) => history.Leases
        .Where(lease => lease.GoneSeen < Math.Min(lease.RevokeCall, lease.PromisedUntil - skew))
        .Select(lease => Violation(lease, lease.GoneSeen, lease.GoneHow));

    /// <summary>Finds leases whose keys were removed too early. <paramref name="timeline"/> is an order of events in
    /// which some lease expires early; no other order exists.</summary>
    internal static IEnumerable<Violation> Check(History history, Timeline timeline, FirstSeenTimes firstSeen, long skew)
    {
        var leases = history.Leases.ToDictionary(lease => lease.Id);
        foreach (var step in timeline.Steps.Where(step => step.By is null))
        {
            var seen = firstSeen.First(step.Revision);
            if (leases.TryGetValue(step.Lease, out var lease) && seen < Math.Min(lease.RevokeCall, lease.PromisedUntil - skew))
            {
                yield return Violation(lease, seen, $"revision {step.Revision}, {string.Join("; ", step.Events)}");
            }
        }
    }

    private static Violation Violation(LeaseRecord lease, long seen, string how) => new(
        Rules.LeaseNeverEarly,
        $"lease {lease.Id:x} of {Operation.Milliseconds(lease.Ttl)} ms, renewed at {Operation.Milliseconds(lease.LastRenewal)} ms, was gone by {Operation.Milliseconds(seen)} ms: {how}");
}
