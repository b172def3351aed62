// The calls of etcd's maintenance service that concern one member, compaction, and the status of Kv's backup.

using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal static class MaintenanceCalls
{
    private const string Path = "/v3/maintenance/";

    public static Task<AlarmResponse> AlarmListAsync(this KvClient client, KvCall call) =>
        client.SendAsync<AlarmResponse>(Path + "alarm", EmptyRequest.Instance, true, call);

    public static Task<Response> DefragmentAsync(this KvClient client, KvEndpoint member, KvCall call) =>
        client.SendToAsync<Response>(member, Path + "defragment", EmptyRequest.Instance, call);

    /// <summary>etcd 3.4 serves this hash at the path that later versions use for a different one.</summary>
    public static async Task<HashKvResponse> HashKvAsync(this KvClient client, KvEndpoint member, long revision, KvCall call)
    {
        var request = new HashKvRequest(revision);
        try
        {
            return await client.SendToAsync<HashKvResponse>(member, Path + "hashkv", request, call).ConfigureAwait(false);
        }
        catch (KvProtocolException failure) when (failure.Code == KvStatusCode.Unimplemented)
        {
            return await client.SendToAsync<HashKvResponse>(member, Path + "hash", request, call).ConfigureAwait(false);
        }
    }

    /// <summary>Only the leader accepts this call.</summary>
    public static Task<Response> MoveLeaderAsync(
        this KvClient client, KvEndpoint leader, ulong target, KvCall call) =>
        client.SendToAsync<Response>(
            leader, Path + "transfer-leadership", new MoveLeaderRequest(target), call);

    public static Task<Response> CompactAsync(
        this KvClient client, long revision, bool isPhysical, KvCall call) =>
        client.SendAsync<Response>(
            "/v3/kv/compaction", new CompactionRequest(revision, isPhysical), false, call);

    /// <summary>Gets the progress of the cluster's backup.</summary>
    /// <exception cref="KvException">The cluster makes no backups, or could not be reached.</exception>
    public static async Task<BackupStatus> BackupStatusAsync(this KvClient client, KvCall call)
    {
        var (response, errors) = await client.GetFirstAsync("/kv/backup", "it does not support backups (etcd never does)", call).ConfigureAwait(false);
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
                return await client.SendToAsync<BackupStatus>(endpoint, "/kv/backup?details", null, share)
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
