using System.Text;
using Kv.Common.Recovery;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;
using Kv.Node.Peers;

namespace Kv.Node.Hosting.Commands;

/// <summary>Additional checks for a node whose cluster has etcd members.</summary>
internal static class EtcdChecks
{
    /// <summary>Maximum number of retries if a member reports another hash. An etcd member without keys also hashes rows that a
    /// compaction is still removing.</summary>
    private const int RepeatsMax = 5;

    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(1);

    /// <summary>For a reachable etcd member, adds its release and checks that this node can join it.</summary>
    public static CheckResult Release(CheckResult reachable, PeerVersions? versions, NodeOptions options)
    {
        if (versions is null)
        {
            return CheckResult.NotChecked(reachable.What, "it responds, but does not report its release");
        }

        if (versions.Product is not null)
        {
            return reachable;
        }

        try
        {
            EtcdReleases.RequireKnown(versions.Server, options);
            return reachable with { Text = $"{reachable.Text}; etcd {versions.Server}" };
        }
        catch (OptionsException problem)
        {
            return reachable with { Grade = CheckGrade.Failed, Text = problem.Message };
        }
    }

    /// <summary>Compares this node's data with that of the etcd members, if it already runs in their cluster.</summary>
    /// <param name="hasEtcd">Whether an etcd member has responded.</param>
    public static async IAsyncEnumerable<CheckResult> CompareAsync(
        NodeOptions options, HttpClient client, bool hasEtcd)
    {
        var own = options.InitialAdvertisePeerUrls[0];
        if ((await AskAsync(client, own, 0)).Content is not { } present)
        {
            if (hasEtcd)
            {
                yield return CheckResult.NotChecked(
                    "comparison with etcd", "this node did not report its hash. Check again while it runs");
            }

            yield break;
        }

        foreach (var member in options.InitialCluster.Where(member => member.Name != options.Name))
        {
            var (theirs, ours) = await HashesAsync(client, member.PeerUrls[0], own, present.Revision);
            for (var i = 0; theirs?.Hash != ours?.Hash && i < RepeatsMax; i++)
            {
                await Task.Delay(RepeatAfter);
                (theirs, ours) = await HashesAsync(client, member.PeerUrls[0], own, present.Revision);
            }

            var what = $"data of {member.Name}";
            yield return theirs is null || ours is null || theirs.CompactRevision != ours.CompactRevision
                ? new(CheckGrade.Warning, what, "could not be compared with this node's data: try again")
                : theirs.Hash != ours.Hash ? new(CheckGrade.Failed, what, $"differs from this node's data at revision {ours.Revision}: do not promote this node")
                : new(CheckGrade.Ok, what, $"same as this node's data at revision {ours.Revision}");
        }
    }

    /// <summary>Returns the hashes of another member and of this node at the given revision, or at a lower one that both
    /// have.</summary>
    private static async Task<(KeySpaceHash? Theirs, KeySpaceHash? Ours)> HashesAsync(HttpClient client, Uri other, Uri own, long revision)
    {
        var theirs = await HashFetcher.AskAsync(asked => AskAsync(client, other, asked), revision, TimeProvider.System, default);
        return (theirs, theirs is null ? null : (await AskAsync(client, own, theirs.Revision)).At(theirs.Revision));
    }

    /// <summary>Requests a member's hash, which only members of a cluster with etcd members provide without
    /// authentication.</summary>
    private static async Task<HashAnswer> AskAsync(HttpClient client, Uri url, long revision)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, PeerSocket.Address(url, PeerCatalog.Hash.Path))
        {
            Content = new StringContent($$"""{"revision":{{revision}}}""", Encoding.UTF8, "application/json"),
        };
        using var limit = new CancellationTokenSource(NodeChecks.PeerTimeout);
        try
        {
            using var answer = await client.SendAsync(request, limit.Token);
            var body = await answer.Content.ReadAsByteArrayAsync(limit.Token);
            return answer.IsSuccessStatusCode
                ? new HashAnswer(PeerDocuments.Read(body, CatalogJson.Default.EtcdHashAnswer), IsFuture: false)
                : new HashAnswer(null, HashAnswer.NamesFuture(Encoding.UTF8.GetString(body)));
        }
        catch (Exception problem) when (
            problem is HttpRequestException or IOException or OperationCanceledException or System.Text.Json.JsonException)
        {
            return new HashAnswer(null, IsFuture: false);
        }
    }
}
