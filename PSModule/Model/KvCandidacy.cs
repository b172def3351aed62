using System;
using System.Globalization;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Model;

/// <summary>The leadership of this session in an election. No other candidate is elected while its key exists.</summary>
public sealed class KvCandidacy : KvClusterItem
{
    internal KvCandidacy(string name, string value, Claim claim)
    {
        (Name, Value, Claim, ElectedAt) = (name, value, claim, DateTime.Now);
        (LeaderKey, LeaseId) = (KvText.Decode(claim.Entry.Key), claim.Entry.Lease);
    }

    /// <summary>The name of the election.</summary>
    public string Name { get; }

    /// <summary>The value that this session publishes as the leader.</summary>
    public string Value { get; }

    /// <summary>The key that exists during the leadership. Use it as a condition in transactions (New-KvCompare
    /// -Exists).</summary>
    public string LeaderKey { get; }

    /// <summary>The lease that the leadership depends on.</summary>
    public long LeaseId { get; }

    /// <summary>The lease's id in hexadecimal.</summary>
    public string HexLeaseId => LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The time of the election.</summary>
    public DateTime ElectedAt { get; }

    /// <summary>False after resigning or losing the leadership. Reads the leader's key from the cluster each time.</summary>
    public bool IsLeader => Claim.IsHeldNow();

    internal Claim Claim { get; }

    /// <summary>The name and the last known state of the leadership.</summary>
    public override string ToString() => $"{Name} ({(Claim.HasEnded ? "not leading" : "leading")})";
}
