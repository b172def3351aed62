using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Requests;
using Kv.Node.Net;
using Kv.Node.Protocol;

namespace Kv.Node.Peers.Etcd;

/// <summary>Sends requests to an etcd leader in etcd's own format.</summary>
internal sealed class EtcdRequests(PeerOptions options) : IDisposable
{
    /// <summary>etcd takes one lease per request, and one request per connection at a time. Hundreds of TLS handshakes at once
    /// would delay the leader's heartbeats.</summary>
    private const int ConnectionsMax = 32;

    private static readonly MediaTypeHeaderValue Protobuf = new(EtcdEndpoints.Protobuf);

    private readonly HttpClient _client = PeerHttp.CreateClient(options, ConnectionsMax);

    public Task<PeerReply<T>> AskAsync<T>(PeerAddress leader, PeerRequest request, object query, CancellationToken token)
        where T : class => query switch
        {
            LeaseRenewalRequest renewal => TryUrlsAsync<T>(leader, (url, limit) => RenewLeasesAsync(url, leader.Id, renewal.Ids, limit), token),
            LeaseQuery lease => TryUrlsAsync<T>(leader, (url, limit) => LeaseTimeToLiveAsync(url, leader.Id, lease.Id, limit), token),

            // Other changes are forwarded through the log.
            MembershipRequestDocument { Action: MembershipAction.Promote } change when request == PeerCatalog.ChangeMembership =>
                change.Token is { Length: > 0 }
                    ? PromoteForUserAsync<T>(leader, change, token)
                    : TryUrlsAsync<T>(
                        leader, async (url, limit) => await MembershipResultDocument.OfAsync(() => PromoteAsync(url, leader.Id, change.Id, limit)), token),
            _ => Task.FromResult(new PeerReply<T>(PeerOutcome.Unsupported)),
        };

    public void Dispose() => _client.Dispose();

    /// <summary>All of these requests can be repeated, so a lost response counts as a request that did not arrive.</summary>
    private async Task<PeerReply<T>> TryUrlsAsync<T>(PeerAddress leader, Func<Uri, CancellationToken, Task<object?>> ask, CancellationToken token)
        where T : class
    {
        foreach (var url in leader.Urls)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
            limit.CancelAfter(options.WriteTimeout);
            try
            {
                return PeerReply<T>.Of(await ask(url, limit.Token));
            }
            catch (Exception problem) when (PeerClient.IsNoAnswer(problem, token) || problem is InvalidProtocolBufferException)
            {
                // Try the next URL.
            }
        }

        return new(PeerOutcome.Unreachable);
    }

    private async Task<PeerReply<T>> PromoteForUserAsync<T>(PeerAddress leader, MembershipRequestDocument change, CancellationToken token)
        where T : class
    {
        EtcdException? distrust = null;
        foreach (var url in leader.ClientUrls)
        {
            using var port = new EtcdClientPort(new Uri(url), new NodeTls(options.ClientTls, options.Tls));
            if (await MembershipResultDocument.OfAsync(() => port.PromoteAsync(change.Id, change.Token, token)) is { } result)
            {
                return PeerReply<T>.Of(result);
            }

            if (port.CertificateProblem is { } problem)
            {
                distrust = EtcdPromotionErrors.UntrustedLeader(url, problem);
            }
        }

        return distrust is null
            ? new(PeerOutcome.Unreachable)
            : PeerReply<T>.Of(MembershipResultDocument.Of(distrust));
    }

    private async Task<object?> RenewLeasesAsync(Uri url, ulong leader, long[] ids, CancellationToken token)
    {
        var answers = await Task.WhenAll(ids.Select(id => RenewLeaseAsync(url, leader, id, token)));
        return answers.Contains(null) ? null : new LeaseRenewalResponse(Array.ConvertAll(answers, answer => answer!.Value));
    }

    private async Task<object?> LeaseTimeToLiveAsync(Uri url, ulong leader, long id, CancellationToken token)
    {
        var message = new LeaseInternalRequest { LeaseTimeToLiveRequest = new LeaseTimeToLiveRequest { ID = id } };
        var (status, body) = await PostAsync(url, PeerCatalog.LeaseTimeToLive.Path, leader, message, token);
        return status switch
        {
            HttpStatusCode.OK when LeaseInternalResponse.Parser.ParseFrom(body).LeaseTimeToLiveResponse is { } time =>
                new LeaseTime(time.TTL, time.GrantedTTL),
            HttpStatusCode.NotFound => new LeaseTime(-1, 0),
            _ => null,
        };
    }

    /// <exception cref="EtcdException">The leader refused the promotion.</exception>
    private async Task<MembershipResult?> PromoteAsync(Uri url, ulong leader, ulong id, CancellationToken token)
    {
        var path = PeerPaths.EtcdPromotion + id.ToString(CultureInfo.InvariantCulture);
        var (status, body) = await PostAsync(url, path, leader, message: null, token);
        return status switch
        {
            HttpStatusCode.OK => new MembershipResult(
                [.. (PeerDocuments.Read(body, PeerJson.Default.MemberDocumentArray) ?? []).Select(member => member.ToMember())], 0),
            HttpStatusCode.NotFound => throw EtcdErrors.MemberNotFound,
            HttpStatusCode.PreconditionFailed => throw EtcdPromotionErrors.FromRefusal(System.Text.Encoding.UTF8.GetString(body).Trim()),
            _ => null,
        };
    }

    private async Task<long?> RenewLeaseAsync(Uri url, ulong leader, long id, CancellationToken token)
    {
        var (status, body) = await PostAsync(url, PeerCatalog.RenewLeases.Path, leader, new LeaseKeepAliveRequest { ID = id }, token);
        return status switch
        {
            HttpStatusCode.OK => LeaseKeepAliveResponse.Parser.ParseFrom(body).TTL,
            HttpStatusCode.NotFound => 0,
            _ => null,
        };
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> PostAsync(
        Uri url, string path, ulong leader, IMessage? message, CancellationToken token)
    {
        using var request = PeerHttp.CreateRequest(HttpMethod.Post, url, path, options, leader);
        request.Content = new ByteArrayContent(message?.ToByteArray() ?? []);
        request.Content.Headers.ContentType = Protobuf;
        using var response = await _client.SendAsync(request, token);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync(token));
    }
}
