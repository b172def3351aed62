using System.Globalization;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Model;

/// <summary>The leader of an election.</summary>
public sealed class KvLeader : KvClusterItem
{
    internal KvLeader(string name, LockEntry row)
    {
        Name = name;
        Value = KvText.Decode(row.Value);
        LeaderKey = KvText.Decode(row.Key);
        LeaseId = row.Lease;
        Revision = row.ModRevision;
    }

    /// <summary>The name of the election.</summary>
    public string Name { get; }

    /// <summary>The value that the leader publishes.</summary>
    public string Value { get; }

    /// <summary>The key that exists during the leadership.</summary>
    public string LeaderKey { get; }

    /// <summary>The lease that the leadership depends on.</summary>
    public long LeaseId { get; }

    /// <summary>The lease's id in hexadecimal.</summary>
    public string HexLeaseId => LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The revision of the published value.</summary>
    public long Revision { get; }

    /// <summary>The value that the leader publishes.</summary>
    public override string ToString() => Value;
}
