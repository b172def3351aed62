// Lists the periods of the cluster's backups. A member reads them, because it has the shares and the keys.

using System;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal static class BackupListingCalls
{
    /// <summary>The default time limit. A member reads hundreds of objects of each backup, and waits 30
    /// seconds for a destination that hangs.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    /// <summary>Returns the backups, oldest first; null if the members run etcd.</summary>
    /// <exception cref="KvException">The user is not root, or no member responded.</exception>
    public static async Task<BackupListing[]?> ListBackupsAsync(this KvClient client, KvCall call)
    {
        BackupListing[]? incomplete = null;
        KvException? failure = null;
        var isUnsupported = false;
        foreach (var (endpoint, share) in client.Each(call))
        {
            try
            {
                var response = await client.ReadAsync<Listing>(endpoint, Page.BackupPeriods, share)
                    .ConfigureAwait(false);

                // One member may lack the share that the others have.
                if (response.Backups?.Any(backup => backup.IsCurrent && backup.Periods.Length == 0) != true)
                {
                    return response.Backups;
                }

                incomplete ??= response.Backups;
            }
            catch (KvException problem) when (problem is not KvAuthorizationException)
            {
                isUnsupported |= problem.Code == KvStatusCode.Unimplemented;
                failure ??= problem;
            }
        }

        return incomplete is not null || isUnsupported ? incomplete : throw failure!;
    }

    private sealed class Listing
    {
        public BackupListing[]? Backups { get; set; }
    }
}
