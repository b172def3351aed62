using System.Text.Json;

namespace Harness;

/// <summary>A row of <c>etcdctl member list</c>.</summary>
internal sealed record MemberRow(string Id, bool IsStarted, string Name, string PeerUrls, string ClientUrls, bool IsLearner);

/// <summary>Runs etcdctl's member commands.</summary>
internal static class Membership
{
    public static async Task<MemberRow[]> ListAsync(string endpoints)
    {
        var text = await EtcdCtl.RunAsync(endpoints, "member", "list");
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(", ")).Select(
            cells => new MemberRow(cells[0], cells[1] == "started", cells[2], cells[3], cells[4], cells[5] == "true"))];
    }

    /// <summary>The hexadecimal id of the member with a node's peer URL.</summary>
    public static async Task<string> IdOfAsync(string endpoints, Node node) =>
        (await ListAsync(endpoints)).Single(row => row.PeerUrls == node.PeerUrl).Id;

    /// <summary>Adds a node, and retries while the cluster reports that it is unhealthy.</summary>
    public static Task AddAsync(string endpoints, Node node, bool isLearner = true)
    {
        string[] command = ["member", "add", node.Name, $"--peer-urls={node.PeerUrl}"];
        return RetryAsync(endpoints, "unhealthy cluster", "Peer URLs already exists", isLearner ? [.. command, "--learner"] : command);
    }

    /// <summary>Promotes a learner, and retries until it is in sync, like kubeadm.</summary>
    public static async Task PromoteAsync(string endpoints, Node node) =>
        await RetryAsync(endpoints, "in sync with leader", "can only promote a learner member", "member", "promote", await IdOfAsync(endpoints, node));

    /// <summary>Removes a node, and retries while the cluster reports that it is unhealthy.</summary>
    public static async Task RemoveAsync(string endpoints, Node node) =>
        await RetryAsync(endpoints, "unhealthy cluster", "member not found", "member", "remove", await IdOfAsync(endpoints, node));

    /// <summary>Adds a learner, starts it and promotes it, which grows a cluster without interrupting writes.</summary>
    public static async Task GrowAsync(string endpoints, Node node)
    {
        await AddAsync(endpoints, node);
        await node.Start().WhenReadyAsync();
        await PromoteAsync(endpoints, node);
    }

    /// <summary>Posts to the JSON gateway.</summary>
    /// <returns>The HTTP status, and the code and message of an error.</returns>
    public static async Task<(int Status, int Code, string Message)> PostAsync(string url, string action, string json)
    {
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        using var content = new StringContent(json);
        using var answer = await http.PostAsync(new Uri($"/v3/cluster/member/{action}", UriKind.Relative), content);
        using var body = JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        return body.RootElement.TryGetProperty("message", out var message)
            ? ((int)answer.StatusCode, body.RootElement.GetProperty("code").GetInt32(), message.GetString()!)
            : ((int)answer.StatusCode, 0, "");
    }

    /// <param name="endpoints">The endpoints.</param>
    /// <param name="reason">The error after which to retry.</param>
    /// <param name="isDone">The error that shows that an earlier attempt succeeded although its response was lost.</param>
    /// <param name="command">The etcdctl command.</param>
    private static Task RetryAsync(string endpoints, string reason, string isDone, params string[] command) =>
        Eventually.Holds(
            async () =>
            {
                var result = await EtcdCtl.TryAsync(endpoints, [EtcdCtl.Briefly, .. command]);
                bool Says(string text) => result.Error.Contains(text, StringComparison.Ordinal);
                return result.ExitCode == 0 || (Says(isDone) && !Says(reason))
                    ? true
                    : Says(reason) || Says("deadline exceeded")
                        ? false
                        : throw new InvalidOperationException($"etcdctl {string.Join(' ', command)}: {result.Error}");
            },
            $"etcdctl {string.Join(' ', command)}");
}
