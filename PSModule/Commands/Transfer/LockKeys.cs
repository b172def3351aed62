using System;
using System.Text.RegularExpressions;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Recognizes the keys of locks, which all clients name after their lease. A copy without the lease
/// blocks the queue forever. Such a key with another value may also be the registration of a
/// service.</summary>
internal static class LockKeys
{
    /// <summary>An id from etcd may lack its leading zero.</summary>
    private static readonly Regex LeaseName = new(@"(^|/)[1-7]?[0-9a-f]{15}\z");

    public static bool IsOne(KeyValue row) => row.Lease != 0 && (row.Value.Length == 0
        ? KvText.Decode(row.Key).EndsWith($"/{row.Lease:x}", StringComparison.Ordinal)
        : LockNote.Parse(row.Value) is not null);

    /// <summary>A guess for files, which have no leases.</summary>
    public static bool LooksLikeOne(KeyValue row) => row.Value.Length == 0
        ? LeaseName.IsMatch(KvText.Decode(row.Key))
        : LockNote.Parse(row.Value) is not null;
}
