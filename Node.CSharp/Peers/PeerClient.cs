using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Peers.Discovery;
using Kv.Node.Peers.Etcd;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>Sends short requests to other members: lease requests and membership changes, hash requests, and the
/// search for a cluster to join. Tries each URL in turn and returns null if no member responded.</summary>
/// <param name="options">The ids are 0 if this member does not have one yet.</param>
/// <param name="shared">An HTTP client to share; null to create a new one.</param>
internal sealed class PeerClient(PeerOptions options, HttpClient? shared = null) : IPeerQuestions, IClusterSearch, IDisposable
{
    /// <summary>Response timeout for a member that accepted the connection. It is long, because the member is running
    /// but may be busy.</summary>
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(30);

    /// <summary>Timeout for hash requests, which read all keys.</summary>
    private static readonly TimeSpan HashPatience = TimeSpan.FromSeconds(30);

    private readonly HttpClient _client = shared ?? PeerHttp.CreateClient(options);
    private readonly EtcdQuestions _etcd = new(options);

    public async Task<long[]?> RenewLeasesAsync(PeerAddress leader, long[] ids, CancellationToken token)
    {
        if (options.Etcd.Contains(leader.Id))
        {
            return await AskEtcdAsync(leader, (etcd, url, limit) => etcd.RenewLeasesAsync(url, leader.Id, ids, limit), token);
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(new LeaseRenewalRequest(ids), PeerJson.Default.LeaseRenewalRequest);
        var renewal = await AskAsync(leader, PeerPaths.LeaseRenew, body, PeerJson.Default.LeaseRenewalResponse, token);
        return renewal?.Ttls.Length == ids.Length ? renewal.Ttls : null;
    }

    public async Task<LeaseTime?> LeaseTimeToLiveAsync(PeerAddress leader, long id, CancellationToken token)
    {
        if (options.Etcd.Contains(leader.Id))
        {
            return await AskEtcdAsync(leader, (etcd, url, limit) => etcd.LeaseTimeToLiveAsync(url, leader.Id, id, limit), token);
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(new LeaseQuery(id), PeerJson.Default.LeaseQuery);
        return await AskAsync(leader, PeerPaths.LeaseTimeToLive, body, PeerJson.Default.LeaseTime, token);
    }

    public Task<KeySpaceHash?> HashKvAsync(PeerAddress member, long revision, CancellationToken token) =>
        HashQuestion.AskAsync(
            async asked =>
            {
                var isFuture = false;
                var body = JsonSerializer.SerializeToUtf8Bytes(new HashQuery(asked), PeerJson.Default.HashQuery);
                var answer = await AskAsync(
                    member, PeerPaths.HashKv, body, PeerJson.Default.EtcdHashAnswer, token, HttpMethod.Get, HashPatience,
                    (status, reason) => isFuture = HashAnswer.NamesFuture(status, reason));
                return new HashAnswer(answer, isFuture);
            },
            revision, token);

    /// <summary>Requests another member's data for the web console.</summary>
    /// <returns>Null if the member did not respond or has no console.</returns>
    public async Task<MemberFigures?> FiguresAsync(PeerAddress member, long since, CancellationToken token)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(new FiguresQuery(since), FiguresJson.Default.FiguresQuery);
        return await AskAsync(member, PeerPaths.Figures, body, FiguresJson.Default.MemberFigures, token, HttpMethod.Get);
    }

    /// <summary>Requests a transfer of leadership from the leader to another member.</summary>
    /// <exception cref="EtcdException">The leader refused, or does not support the request.</exception>
    public async Task MoveLeaderAsync(PeerAddress leader, ulong target, CancellationToken token)
    {
        var refusal = "";
        var body = JsonSerializer.SerializeToUtf8Bytes(new LeaderTransferRequest(target), PeerJson.Default.LeaderTransferRequest);
        var answer = await AskAsync(
            leader, PeerPaths.LeaderTransfer, body, PeerJson.Default.LeaderTransferRequest, token, patience: AnswerPatience,
            onRefused: (status, reason) => refusal = status == HttpStatusCode.BadRequest ? reason.Trim() : "");
        if (answer is null)
        {
            throw refusal.Length > 0 ? new EtcdException(StatusCode.FailedPrecondition, refusal) : EtcdErrors.NotLeader;
        }
    }

    public async Task<MembershipResult?> ChangeMembershipAsync(
        PeerAddress leader, MembershipRequest change, CancellationToken token)
    {
        if (options.Etcd.Contains(leader.Id))
        {
            // Other changes are forwarded through the log.
            return change.Action != MembershipAction.Promote ? null
                : change.Token.Length > 0 ? await PromoteForUserAsync(leader, change, token)
                : await AskEtcdAsync(leader, (etcd, url, limit) => etcd.PromoteAsync(url, leader.Id, change.Id, limit), token);
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(MembershipRequestDocument.Of(change), PeerJson.Default.MembershipRequestDocument);
        foreach (var url in leader.Urls)
        {
            try
            {
                using var request = PeerHttp.CreateRequest(HttpMethod.Post, url, PeerPaths.MembershipChange, options, leader.Id);
                request.Content = new ByteArrayContent(body);
                using var response = await _client.SendAsync(request, token);
                if (!response.IsSuccessStatusCode)
                {
                    return null;
                }

                await using var answer = await response.Content.ReadAsStreamAsync(token);
                return (await PeerDocuments.ReadAsync(answer, PeerJson.Default.MembershipResultDocument, token))?.ToResult();
            }
            catch (HttpRequestException problem) when (
                problem.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
            {
                // The request was not sent. Try the next URL.
            }
            catch (Exception problem) when (problem is HttpRequestException or IOException or JsonException)
            {
                throw EtcdErrors.TimeoutDueToConnectionLost;
            }
        }

        return null;
    }

    public async Task<MembershipResult?> ClaimChangeAsync(PeerAddress member, MembershipRequest change, CancellationToken token)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(MembershipRequestDocument.Of(change), PeerJson.Default.MembershipRequestDocument);
        return (await AskAsync(member, PeerPaths.MembershipClaim, body, PeerJson.Default.MembershipResultDocument, token))?.ToResult();
    }

    public Task<StoreRoom?> RoomAsync(PeerAddress member, CancellationToken token) =>
        AskAsync(member, PeerPaths.Room, [], PeerJson.Default.StoreRoom, token, HttpMethod.Get);

    public Task<LogPosition?> PositionAsync(PeerAddress member, CancellationToken token) =>
        AskAsync(member, PeerPaths.Position, [], PeerJson.Default.LogPosition, token, HttpMethod.Get);

    /// <summary>The request needs no body, because every request has the roster in a header.</summary>
    public async Task<Roster?> ExchangeRostersAsync(PeerAddress member, Roster own, CancellationToken token) =>
        await AskAsync(member, PeerPaths.Roster, [], PeerJson.Default.String, token, HttpMethod.Get) is { } text ? Roster.Parse(text) : null;

    public Task<byte[]?> ValueAsync(PeerAddress member, long revision, long subRevision, CancellationToken token)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(new ValueQuery(revision, subRevision), PeerJson.Default.ValueQuery);
        return AskAsync(member, PeerPaths.Value, body, PeerJson.Default.ByteArray, token, HttpMethod.Get);
    }

    public Task<BackupReport?> BackupAsync(PeerAddress member, ulong after, CancellationToken token)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(new BackupQuery(after), PeerJson.Default.BackupQuery);
        return AskAsync(member, PeerPaths.Backup, body, PeerJson.Default.BackupReport, token, HttpMethod.Get);
    }

    public Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token) =>
        InitialClusterFinder.CompleteAsync(node, logger, token);

    public async Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan patience, Action<Uri, string> failed, CancellationToken token)
    {
        var answers = await Task.WhenAll(urls.Select(url => FindClusterAsync(url, patience, failed, token)));
        return [.. answers.OfType<RemoteCluster>()];
    }

    public void Dispose()
    {
        _etcd.Dispose();
        if (shared is null)
        {
            _client.Dispose();
        }
    }

    private async Task<RemoteCluster?> FindClusterAsync(Uri url, TimeSpan patience, Action<Uri, string> failed, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        var connected = Promise.New();
        var asking = FindClusterAsync(url, connected, failed, limit.Token, token);
        Task reached = Task.WhenAny(asking, connected.Task);
        await reached.WaitAsync(patience, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        limit.CancelAfter(connected.Task.IsCompleted ? AnswerPatience : TimeSpan.Zero);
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
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, PeerPaths.Version, options, 0);
        using var response = await _client.SendAsync(request, token);
        await using var body = await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(token);
        var report = await PeerDocuments.ReadAsync(body, PeerJson.Default.PeerVersions, token);
        return report is { Product: null } ? (report.Server, true) : (report?.EtcdMembers ?? "", false);
    }

    private async Task<T?> AskAsync<T>(
        PeerAddress peer, string path, byte[] body, JsonTypeInfo<T> answerType, CancellationToken token,
        HttpMethod? method = null, TimeSpan? patience = null, Action<HttpStatusCode, string>? onRefused = null)
    {
        foreach (var url in peer.Urls)
        {
            using var limit = LimitOf(token, patience);
            try
            {
                using var request = PeerHttp.CreateRequest(method ?? HttpMethod.Post, url, path, options, peer.Id);
                request.Content = new ByteArrayContent(body);
                using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
                if (!response.IsSuccessStatusCode)
                {
                    onRefused?.Invoke(response.StatusCode, await response.Content.ReadAsStringAsync(limit.Token));
                    return default;
                }

                await using var answer = await response.Content.ReadAsStreamAsync(limit.Token);
                return await PeerDocuments.ReadAsync(new DeadlineStream(answer, limit, patience ?? options.WriteTimeout), answerType, limit.Token);
            }
            catch (Exception problem) when (IsNoAnswer(problem, token))
            {
                // Try the next URL.
            }
        }

        return default;
    }

    private async Task<MembershipResult?> PromoteForUserAsync(PeerAddress leader, MembershipRequest change, CancellationToken token)
    {
        foreach (var url in leader.ClientUrls)
        {
            using var port = new EtcdClientPort(new Uri(url), options.ClientTls);
            if (await port.PromoteAsync(change.Id, change.Token, token) is { } result)
            {
                return result;
            }
        }

        return null;
    }

    private async Task<T?> AskEtcdAsync<T>(
        PeerAddress leader, Func<EtcdQuestions, Uri, CancellationToken, Task<T?>> ask, CancellationToken token)
        where T : class
    {
        foreach (var url in leader.Urls)
        {
            using var limit = LimitOf(token);
            try
            {
                return await ask(_etcd, url, limit.Token);
            }
            catch (Exception problem) when (IsNoAnswer(problem, token) || problem is InvalidProtocolBufferException)
            {
                // Try the next URL.
            }
        }

        return null;
    }

    private CancellationTokenSource LimitOf(CancellationToken token, TimeSpan? patience = null)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(patience ?? options.WriteTimeout);
        return limit;
    }

    private static bool IsNoAnswer(Exception problem, CancellationToken token) =>
        problem is HttpRequestException or IOException or JsonException
        || (problem is OperationCanceledException && !token.IsCancellationRequested);

    private static ulong ReadClusterId(HttpResponseHeaders headers) =>
        headers.TryGetValues(PeerHeaders.ClusterId, out var values)
            && ulong.TryParse(values.First(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : 0;
}
