using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Peers.Etcd;
using Kv.Node.Platform;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting.Commands;

/// <summary>Checks that the node's quota is large enough for the cluster's data. Otherwise it would block the writes of all
/// members once it becomes a voter.</summary>
internal static class QuotaCheck
{
    /// <returns>Null if no member reports the size of its store.</returns>
    public static async Task<CheckResult?> RunAsync(NodeOptions options, HttpClient client, TlsSource? clients)
    {
        var quota = new StoreQuota(options, DiskSpace.Of(options.DataDir), NullLogger.Instance).Bytes;
        var answers = await Task.WhenAll(options.InitialCluster.Select(
            async member => (member.Name, Size: await SizeAsync(client, member.PeerUrls[0], clients))));
        // etcd and kvnode calculate the size slightly differently, so prefer this node's own value.
        var (name, size) = answers.Where(answer => answer.Size is not null).OrderByDescending(answer => answer.Name == options.Name).FirstOrDefault();
        if (size is null)
        {
            return null;
        }

        var text = $"--quota-backend-bytes is {quota}, and {name} stores {size} bytes";
        return quota != 0 && size >= quota
            ? new(CheckGrade.Failed, "quota", $"{text}: do not promote this node")
            : new(CheckGrade.Ok, "quota", quota == 0 ? "none" : text);
    }

    /// <summary>Returns why a node with this snapshot would reject writes; null if it has room.</summary>
    public static string? FindShortage(NodeOptions options, StoreState snapshot, long snapshotBytes)
    {
        var disk = DiskSpace.Of(options.DataDir);
        var quota = new StoreQuota(options, disk, NullLogger.Instance);
        var reserve = DiskReserve.BytesFor(options, disk.Size, snapshotBytes);
        return quota.RoomOf(snapshot) is { IsExceeded: true } room
            ? $"the last snapshot has {room.Size} bytes, and the {(quota.Own.IsBoundByMemory(snapshot) ? "memory" : "quota")} allows {room.Quota}: writes may fail"
            : disk.Free < reserve ? $"the disk has {disk.Free >> 20} MiB free, and writes need a reserve of {reserve >> 20} MiB" : null;
    }

    private static async Task<long?> SizeAsync(HttpClient client, Uri url, TlsSource? clients)
    {
        using var limit = new CancellationTokenSource(NodeChecks.PeerPatience);
        try
        {
            if (await ReadAsync(PeerCatalog.Room.Path, CatalogJson.Default.StoreRoom) is { } room)
            {
                return room.Size;
            }

            var members = await ReadAsync(PeerPaths.Members, PeerJson.Default.MemberDocumentArray) ?? [];
            var asked = Array.Find(members, member => member.PeerUrls.Contains(url.OriginalString.TrimEnd('/')));
            if (asked?.ClientUrls is not [var clientUrl, ..])
            {
                return null;
            }

            using var port = new EtcdClientPort(new Uri(clientUrl), clients);
            return await port.SizeAsync(limit.Token);
        }
        catch (Exception problem) when (
            problem is HttpRequestException or IOException or OperationCanceledException or JsonException or RpcException)
        {
            return null;
        }

        async Task<T?> ReadAsync<T>(string path, JsonTypeInfo<T> type)
            where T : class
        {
            using var answer = await client.GetAsync(new Uri(url, path), limit.Token);
            return answer.IsSuccessStatusCode ? PeerDocuments.Read(await answer.Content.ReadAsByteArrayAsync(limit.Token), type) : null;
        }
    }
}
