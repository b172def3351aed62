using System.Globalization;

namespace Kv.PowerShell.Model;

/// <summary>The leader of an election.</summary>
public sealed class KvLeader : KvClusterItem
{
    private readonly LockEntry _row;

    internal KvLeader(string name, LockEntry row) => (Name, _row) = (name, row);

    /// <summary>The name of the election.</summary>
    public string Name { get; }

    /// <summary>The value that the leader publishes.</summary>
    public string Value => KvText.Decode(_row.Value);

    /// <summary>The key that exists during the leadership.</summary>
    public string LeaderKey => KvText.Decode(_row.Key);

    /// <summary>The lease that the leadership depends on.</summary>
    public long LeaseId => _row.Lease;

    /// <summary>The lease's id in hexadecimal.</summary>
    public string HexLeaseId => LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The revision of the published value.</summary>
    public long Revision => _row.ModRevision;

    /// <summary>The value that the leader publishes.</summary>
    public override string ToString() => Value;
}
