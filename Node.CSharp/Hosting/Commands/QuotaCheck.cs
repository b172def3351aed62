using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Grpc.Core;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Node.Engine.Membership;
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
    private const string What = "quota";

    /// <param name="hasData">Whether the node has its own data, which <see cref="FindShortage"/>
    /// checks.</param>
    /// <returns>Null if there is no other data to compare the quota with.</returns>
    public static async Task<CheckResult?> RunAsync(
        NodeOptions options, bool hasData, HttpClient client, NodeTls tls)
    {
        var quota = new StoreQuota(options, DiskSpace.Of(options.DataDir), NullLogger.Instance).Bytes;
        var hosts = options.Join.Except(options.InitialAdvertisePeerUrls).ToList();
        var answers = await Task.WhenAll([
            .. options.InitialCluster.Select(one => AskAsync(one.Name, one.PeerUrls[0], client, tls)),
            .. hosts.Select(url => AskAsync(HostList.Show(url), url, client, tls)),
        ]);
        // etcd and kvnode calculate the size slightly differently, so prefer this node's own value.
        var sizes = answers.Where(answer => answer.Size is not null)
            .OrderByDescending(answer => answer.Name == options.Name);
        if (sizes.FirstOrDefault() is { } known)
        {
            var text = $"--quota-backend-bytes is {quota}, and {known.Name} stores {known.Size} bytes";
            return quota != 0 && known.Size >= quota
                ? new(CheckGrade.Failed, What, $"{text}: do not promote this node")
                : new(CheckGrade.Ok, What, quota == 0 ? "none" : text);
        }

        var advice = $"Make sure that the cluster stores less than {quota} bytes";
        if (Array.Find(answers, answer => answer.Problem is not null) is { } refused)
        {
            var reason = $"{refused.Name} did not report its size ({refused.Problem}). {advice}";
            return quota == 0 ? new(CheckGrade.Ok, What, "none") : CheckResult.NotChecked(What, reason);
        }

        return quota != 0 && !hasData && (options.JoinsExistingCluster || hosts.Count > 0)
            ? CheckResult.NotChecked(What, $"no member of a running cluster responded. {advice}")
            : null;
    }

    /// <summary>Returns why a node with this snapshot would reject writes; null if it has room.</summary>
    public static string? FindShortage(NodeOptions options, StoreState snapshot, long snapshotBytes)
    {
        var disk = DiskSpace.Of(options.DataDir);
        var quota = new StoreQuota(options, disk, NullLogger.Instance);
        var reserve = DiskReserve.BytesFor(options, disk.Size, snapshotBytes);
        return quota.CapacityOf(snapshot) is { IsExceeded: true } capacity
            ? $"the last snapshot has {capacity.Size} bytes, and the {(quota.Own.IsBoundByMemory(snapshot) ? "memory" : "quota")} allows {capacity.Quota}: writes may fail"
            : disk.Free < reserve ? $"the disk has {disk.Free >> 20} MiB free, and writes need a reserve of {reserve >> 20} MiB" : null;
    }

    private static async Task<Answer> AskAsync(string name, Uri url, HttpClient client, NodeTls tls)
    {
        using var limit = new CancellationTokenSource(NodeChecks.PeerTimeout);
        MemberDocument[]? members;
        try
        {
            if (await ReadAsync(PeerCatalog.Capacity.Path, CatalogJson.Default.StoreCapacity) is { } capacity)
            {
                return new(name, capacity.Size);
            }

            members = await ReadAsync(PeerPaths.Members, PeerJson.Default.MemberDocumentArray);
        }
        catch (Exception problem) when (
            problem is HttpRequestException or IOException or OperationCanceledException or JsonException)
        {
            return new(name);
        }

        if (members is null)
        {
            return new(name);
        }

        var asked = Array.Find(members, member => member.PeerUrls.Contains(url.OriginalString.TrimEnd('/')));
        return asked?.ClientUrls is [var clientUrl, ..]
            ? await AskEtcdAsync(name, new Uri(clientUrl), tls)
            : new(name, Problem: "its client URL is unknown");

        async Task<T?> ReadAsync<T>(string path, JsonTypeInfo<T> type)
            where T : class
        {
            using var answer = await client.GetAsync(PeerSocket.Address(url, path), limit.Token);
            return answer.IsSuccessStatusCode ? PeerDocuments.Read(await answer.Content.ReadAsByteArrayAsync(limit.Token), type) : null;
        }
    }

    private static async Task<Answer> AskEtcdAsync(string name, Uri clientUrl, NodeTls tls)
    {
        if (clientUrl.IsSocket())
        {
            return new(name, Problem: "its client URL is a Unix socket");
        }

        using var limit = new CancellationTokenSource(NodeChecks.PeerTimeout);
        using var port = new EtcdClientPort(clientUrl, tls);
        try
        {
            return new(name, await port.SizeAsync(limit.Token));
        }
        catch (RpcException problem)
        {
            return port.CertificateProblem is { } reason
                ? new(name, Problem: $"its certificate is rejected: {reason}")
                : new(name, Problem: problem.Status.Detail);
        }
    }

    /// <summary>Has neither a size nor a problem if no member of a cluster has responded.</summary>
    private sealed record Answer(string Name, long? Size = null, string? Problem = null);
}
