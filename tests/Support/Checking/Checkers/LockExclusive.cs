namespace Checking.Checkers;

/// <summary>Checks that a lock has only one holder while the holder's lease is certain to live. Locks based on leases
/// cannot promise more: a holder whose lease has expired may still believe that it holds the lock (see Jepsen's
/// analysis of etcd 3.4.3).</summary>
public static class LockExclusive
{
    /// <summary>Finds clients that held the same lock at the same time. <paramref name="skew"/>: how much faster than
    /// the holder's clock the servers' clocks may have run during one time to live, in nanoseconds.</summary>
    public static IEnumerable<Violation> Check(History history, long skew)
    {
        var leases = history.Leases.ToDictionary(lease => lease.Id);
        foreach (var group in history.Locks.GroupBy(held => held.Name))
        {
            LockRecord? holder = null;
            foreach (var held in group.OrderBy(held => held.Acquired))
            {
                if (holder is not null && held.Acquired < Until(holder, leases, skew) && held.Acquired < Until(held, leases, skew))
                {
                    yield return new Violation(
                        Rules.LockExclusive, $"{holder}, with a lease until {Operation.Milliseconds(Until(holder, leases, skew))} ms; {held}");
                }

                if (holder is null || Until(held, leases, skew) > Until(holder, leases, skew))
                {
                    holder = held;
                }
            }
        }
    }

    private static long Until(LockRecord held, Dictionary<long, LeaseRecord> leases, long skew)
    {
        var lease = leases[held.Lease];
        return Math.Min(held.Released, Math.Min(lease.RevokeCall, lease.PromisedUntil - skew));
    }
}
