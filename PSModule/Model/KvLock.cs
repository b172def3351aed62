using System;
using System.Globalization;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Model;

/// <summary>A lock. No other client can acquire it while its key exists.</summary>
public sealed class KvLock : KvClusterItem
{
    internal KvLock(string name, Claim claim)
    {
        (Name, Claim, AcquiredAt) = (name, claim, DateTime.Now);
        (LockKey, LeaseId, Revision) =
            (KvText.Decode(claim.Entry.Key), claim.Entry.Lease, claim.Header.Revision);
    }

    /// <summary>The name of the lock.</summary>
    public string Name { get; }

    /// <summary>The key that exists while the lock is held. Use it as a condition in transactions (New-KvCompare
    /// -Exists).</summary>
    public string LockKey { get; }

    /// <summary>The lease that the lock depends on.</summary>
    public long LeaseId { get; }

    /// <summary>The lease's id in hexadecimal.</summary>
    public string HexLeaseId => LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The store's revision when the lock was acquired.</summary>
    public long Revision { get; }

    /// <summary>The time when the lock was acquired.</summary>
    public DateTime AcquiredAt { get; }

    /// <summary>False after the lock was released or lost. Reads the lock's key from the cluster each time.</summary>
    public bool IsHeld => Claim.IsHeldNow();

    internal Claim Claim { get; }

    /// <summary>The name and the last known state of the lock.</summary>
    public override string ToString() => $"{Name} ({(Claim.HasEnded ? "not held" : "held")})";
}
