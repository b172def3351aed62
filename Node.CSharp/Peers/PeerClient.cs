using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Kv.Core.Apply;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Peers.Discovery;
using Kv.Node.Peers.Etcd;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Log;

namespace Kv.Node.Peers;

/// <summary>Sends short requests to other members over HTTP, and searches for a cluster to join. Tries each URL in turn.</summary>
/// <param name="options">The ids are 0 if this member does not have one yet.</param>
/// <param name="shared">An HTTP client to share; null to create a new one.</param>
internal sealed class PeerClient(PeerOptions options, HttpClient? shared = null)
    : IPeerRequests, IClusterSearch, IDisposable
{
    /// <summary>Response timeout for a member that accepted the connection. It is long, because the member is running
    /// but may be busy.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _client = shared ?? PeerHttp.CreateClient(options);
    private readonly EtcdRequests _etcd = new(options);

    public async Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(
        PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class
    {
        // Only the hash has the same format in etcd.
        if (options.Etcd.Contains(peer.Id) && query is not HashQuery)
        {
            return await _etcd.AskAsync<TAnswer>(peer, request, query, token);
        }

        var body = request.QueryType is { } type ? JsonSerializer.SerializeToUtf8Bytes(query, type) : [];
        var (outcome, reason) = (PeerOutcome.Unreachable, "");
        foreach (var url in peer.Urls)
        {
            try
            {
                return await SendAsync<TAnswer>(url, peer.Id, request, body, token);
            }
            catch (HttpRequestException problem) when (
                problem.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
            {
                // The request was not sent. Try the next URL.
                reason = PeerHttp.Describe(problem);
            }
            catch (Exception problem) when (IsNoAnswer(problem, token))
            {
                (outcome, reason) = (PeerOutcome.NoResponse, problem is OperationCanceledException ? "" : PeerHttp.Describe(problem));
                if (!request.IsIdempotent)
                {
                    break;
                }
            }
        }

        return new(outcome, Reason: reason);
    }

    private async Task<PeerVersions?> ReadVersionsAsync(Uri url, CancellationToken token)
    {
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, PeerPaths.Version, options, 0);
        using var response = await _client.SendAsync(request, token);
        await using var body = await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(token);
        return await PeerDocuments.ReadAsync(body, PeerJson.Default.PeerVersions, token);
    }

    public Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token) =>
        InitialClusterFinder.CompleteAsync(node, logger, token);

    public async Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan timeLimit, Action<Uri, string> failed, CancellationToken token)
    {
        var answers = await Task.WhenAll(urls.Select(url => FindClusterAsync(url, timeLimit, failed, token)));
        return [.. answers.OfType<RemoteCluster>()];
    }

    public async Task<ulong[]> FindRunningAsync(WalIdentity self, Roster roster, IEnumerable<Member> members, CancellationToken token)
    {
        using var asMember = new PeerClient(options with { MemberId = self.MemberId, ClusterId = self.ClusterId, Roster = () => roster }, _client);
        var replies = await Task.WhenAll(members.Select(
            async member => (member.Id, Reply: await asMember.AskAsync(PeerAddress.Of(member), PeerCatalog.Position, NoQuery.Value, token))));
        return [.. replies.Where(one => one.Reply.Value is not null).Select(one => one.Id)];
    }

    public void Dispose()
    {
        _etcd.Dispose();
        if (shared is null)
        {
            _client.Dispose();
        }
    }

    private async Task<RemoteCluster?> FindClusterAsync(
        Uri url, TimeSpan timeLimit, Action<Uri, string> failed, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        var connected = Promise.New();
        var asking = FindClusterAsync(url, connected, failed, limit.Token, token);
        Task reached = Task.WhenAny(asking, connected.Task);
        await reached.WaitAsync(timeLimit, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        limit.CancelAfter(connected.Task.IsCompleted ? AnswerTimeout : TimeSpan.Zero);
        return await asking;
    }

    private async Task<RemoteCluster?> FindClusterAsync(
        Uri url, TaskCompletionSource connected, Action<Uri, string> failed, CancellationToken limit, CancellationToken token)
    {
        try
        {
            using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, PeerPaths.Members, options, 0);
            request.Options.Set(PeerHttp.Connected, connected);
            using var response = await _client.SendAsync(request, limit);
            if (response.IsSuccessStatusCode && ReadClusterId(response.Headers) is var clusterId and not 0)
            {
                await using var body = await response.Content.ReadAsStreamAsync(limit);
                var members = await PeerDocuments.ReadAsync(body, PeerJson.Default.MemberDocumentArray, limit) ?? [];
                var (release, isOfEtcd) = await ReadEtcdReleaseAsync(url, limit);
                return new RemoteCluster(url, clusterId, [.. members.Select(member => member.ToMember())])
                {
                    EtcdRelease = release,
                    IsOfEtcd = isOfEtcd,
                };
            }

            failed(url, response.IsSuccessStatusCode ? "not the peer port of a member" : $"HTTP status {(int)response.StatusCode}");
        }
        catch (Exception problem) when (IsNoAnswer(problem, token))
        {
            // Other members may respond.
            failed(url, problem is not OperationCanceledException ? PeerHttp.Describe(problem)
                : connected.Task.IsCompleted ? "connected, but no response in time"
                : "connection timeout");
        }

        return null;
    }

    /// <summary>Returns the release of the cluster's etcd members, empty if it has none, and whether the requested
    /// member is one of them.</summary>
    private async Task<(string Release, bool IsOfEtcd)> ReadEtcdReleaseAsync(Uri url, CancellationToken token)
    {
        var report = await ReadVersionsAsync(url, token);
        return report is { Product: null } ? (report.Server, true) : (report?.EtcdMembers ?? "", false);
    }

    private async Task<PeerReply<T>> SendAsync<T>(Uri url, ulong peer, PeerRequest request, byte[] body, CancellationToken token)
        where T : class
    {
        var timeout = request.Timeout ?? options.WriteTimeout;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(timeout);
        using var message = PeerHttp.CreateRequest(request.Method, url, request.Path, options, peer);
        message.Content = new ByteArrayContent(body);
        using var response = await _client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, limit.Token);
        if (!response.IsSuccessStatusCode)
        {
            var outcome = response.StatusCode switch
            {
                HttpStatusCode.NotFound => PeerOutcome.Unsupported,
                HttpStatusCode.ServiceUnavailable => PeerOutcome.Declined,
                HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge => PeerOutcome.Failed,
                >= HttpStatusCode.InternalServerError => PeerOutcome.NoResponse,
                _ => PeerOutcome.Unreachable,
            };
            return new(outcome, Reason: (await response.Content.ReadAsStringAsync(limit.Token)).Trim());
        }

        await using var answer = await response.Content.ReadAsStreamAsync(limit.Token);
        return PeerReply<T>.Of(await PeerDocuments.RequireAsync(new DeadlineStream(answer, limit, timeout), request.AnswerType, limit.Token));
    }

    internal static bool IsNoAnswer(Exception problem, CancellationToken token) =>
        problem is HttpRequestException or IOException or JsonException
        || (problem is OperationCanceledException && !token.IsCancellationRequested);

    private static ulong ReadClusterId(HttpResponseHeaders headers) =>
        headers.TryGetValues(PeerHeaders.ClusterId, out var values)
            && ulong.TryParse(values.First(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : 0;
}
