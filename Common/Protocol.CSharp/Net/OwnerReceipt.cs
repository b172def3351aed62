// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Linq;
using System.Security.Cryptography;
using System.Text;

namespace Kv;

/// <summary>A lease without keys that shows that an owner has acquired a lock and has not released it. If the
/// receipt exists at a release but the owner is not a holder, the lock was lost. If neither exists, the owner
/// never had the lock.</summary>
/// <remarks>A key would not do: below the lock's name it blocks etcd's clients, and elsewhere it needs
/// another permission.</remarks>
internal static class OwnerReceipt
{
    private static readonly TimeSpan Afterlife = TimeSpan.FromDays(7);

    /// <summary>The server refuses longer leases.</summary>
    private static readonly TimeSpan LeaseMax = TimeSpan.FromSeconds(9_000_000_000);

    /// <summary>Returns the id of the receipt's lease. Owners ignore case.</summary>
    public static long LeaseId(string name, string owner)
    {
        using var sha = SHA256.Create();
#pragma warning disable CA1850 // .NET Standard 2.0 lacks HashData.
        var hash = sha.ComputeHash(Encoding.UTF8.GetBytes($"{name}\0{owner.ToUpperInvariant()}"));
#pragma warning restore CA1850
        var number = hash.Take(sizeof(long)).Aggregate(0L, static (sum, next) => (sum << 8) | next);

        // Lease ids are positive, and 0 asks the server to choose one.
        return (number & long.MaxValue) | 1;
    }

    /// <summary>Returns how long the receipt lasts after each acquisition or extension of the lock.</summary>
    public static TimeSpan TimeToLive(TimeSpan ofLock) =>
        ofLock < LeaseMax - Afterlife ? ofLock + Afterlife : LeaseMax;
}
