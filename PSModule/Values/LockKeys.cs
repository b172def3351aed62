using System.Text.RegularExpressions;

namespace Kv.PowerShell.Values;

/// <summary>Recognizes claims on locks and elections, which exports and copies leave out.</summary>
internal static class LockKeys
{
    /// <summary>An id from etcd may lack its leading zero.</summary>
    private static readonly Regex LeaseName = new(@"(^|/)[1-7]?[0-9a-f]{15}\z");

    /// <summary>A guess for files, which have no leases.</summary>
    public static bool LooksLikeClaim(KeyValue row) => row.Value.Length == 0
        ? LeaseName.IsMatch(KvText.Decode(row.Key))
        : LockNote.Parse(row.Value) is not null;
}
