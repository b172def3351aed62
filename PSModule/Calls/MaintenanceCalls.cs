// The hash of a member's keys, and the status of Kv's backup.

using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal static class MaintenanceCalls
{
    public static async Task<HashKvResponse> HashKvAsync(this KvClient client, KvEndpoint member, long revision, KvCall call)
    {
        var request = new HashKvRequest(revision);
        try
        {
            return await client.SendToAsync(member, request, call).ConfigureAwait(false);
        }
        catch (KvProtocolException failure) when (failure.Code == KvStatusCode.Unimplemented)
        {
            return await client.SendToAsync(member, request with { IsForEtcd34 = true }, call)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Gets the progress of the cluster's backup.</summary>
    /// <exception cref="KvException">The cluster makes no backups, or could not be reached.</exception>
    public static async Task<BackupStatus> BackupStatusAsync(this KvClient client, KvCall call)
    {
        var (response, errors) = await client.GetFirstAsync(
            Page.Backup, "it does not support backups (etcd never does)", call).ConfigureAwait(false);
        var status = response?.ToObject<BackupStatus>() ?? throw new KvNotFoundException(
            KvErrorId.BackupNotFound, $"The cluster makes no backups: {errors}.")
        {
            RecommendedAction = "For an installed cluster, run Enable-KvBackup. A local cluster gets its "
                + "backup from New-KvCluster -BackupTo. Otherwise, give all members the setting backup-to.",
        };
        return (status.Destination.Length == 0 ? await BackupDetailsAsync(client, call).ConfigureAwait(false) : null) ?? status;
    }

    /// <summary>Gets the status as root sees it. Returns null for other users, and if no login is possible, as without a quorum.</summary>
    private static async Task<BackupStatus?> BackupDetailsAsync(KvClient client, KvCall call)
    {
        foreach (var (endpoint, share) in client.Each(call))
        {
            try
            {
                return await client.ReadAsync<BackupStatus>(endpoint, Page.BackupDetails, share)
                    .ConfigureAwait(false);
            }
            catch (KvException failure)
            {
                call.Verbose(failure.Message);
                if (failure is KvAuthorizationException)
                {
                    break;
                }
            }
        }

        return null;
    }
}
