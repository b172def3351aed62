using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Protocol;
using Kv.Node.Protos;

namespace Kv.Node.Peers.Etcd;

/// <summary>Sends requests to an etcd leader in etcd's own format.</summary>
internal sealed class EtcdQuestions(PeerOptions options) : IDisposable
{
    /// <summary>etcd takes one lease per request, and one request per connection at a time. Hundreds of TLS handshakes at once
    /// would delay the leader's heartbeats.</summary>
    private const int ConnectionsMax = 32;

    private static readonly MediaTypeHeaderValue Protobuf = new(EtcdEndpoints.Protobuf);

    private readonly HttpClient _client = PeerHttp.CreateClient(options, ConnectionsMax);

    /// <inheritdoc cref="IPeerQuestions.RenewLeasesAsync"/>
    public async Task<long[]?> RenewLeasesAsync(Uri url, ulong leader, long[] ids, CancellationToken token)
    {
        var answers = await Task.WhenAll(ids.Select(id => RenewLeaseAsync(url, leader, id, token)));
        return answers.Contains(null) ? null : Array.ConvertAll(answers, answer => answer!.Value);
    }

    /// <inheritdoc cref="IPeerQuestions.LeaseTimeToLiveAsync"/>
    public async Task<LeaseTime?> LeaseTimeToLiveAsync(Uri url, ulong leader, long id, CancellationToken token)
    {
        var question = new LeaseInternalRequest { LeaseTimeToLiveRequest = new LeaseTimeToLiveRequest { ID = id } };
        var (status, body) = await PostAsync(url, PeerPaths.LeaseTimeToLive, leader, question, token);
        return status switch
        {
            HttpStatusCode.OK when LeaseInternalResponse.Parser.ParseFrom(body).LeaseTimeToLiveResponse is { } time =>
                new LeaseTime(time.TTL, time.GrantedTTL),
            HttpStatusCode.NotFound => new LeaseTime(-1, 0),
            _ => null,
        };
    }

    /// <exception cref="EtcdException">The leader refused the promotion.</exception>
    public async Task<MembershipResult?> PromoteAsync(Uri url, ulong leader, ulong id, CancellationToken token)
    {
        var path = PeerPaths.EtcdPromotion + id.ToString(CultureInfo.InvariantCulture);
        var (status, body) = await PostAsync(url, path, leader, question: null, token);
        return status switch
        {
            HttpStatusCode.OK => new MembershipResult(
                [.. (PeerDocuments.Read(body, PeerJson.Default.MemberDocumentArray) ?? []).Select(member => member.ToMember())], 0),
            HttpStatusCode.NotFound => throw EtcdErrors.MemberNotFound,
            HttpStatusCode.PreconditionFailed => throw EtcdPromotionErrors.FromRefusal(System.Text.Encoding.UTF8.GetString(body).Trim()),
            _ => null,
        };
    }

    public void Dispose() => _client.Dispose();

    private async Task<long?> RenewLeaseAsync(Uri url, ulong leader, long id, CancellationToken token)
    {
        var (status, body) = await PostAsync(url, PeerPaths.LeaseRenew, leader, new LeaseKeepAliveRequest { ID = id }, token);
        return status switch
        {
            HttpStatusCode.OK => LeaseKeepAliveResponse.Parser.ParseFrom(body).TTL,
            HttpStatusCode.NotFound => 0,
            _ => null,
        };
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> PostAsync(
        Uri url, string path, ulong leader, IMessage? question, CancellationToken token)
    {
        using var request = PeerHttp.CreateRequest(HttpMethod.Post, url, path, options, leader);
        request.Content = new ByteArrayContent(question?.ToByteArray() ?? []);
        request.Content.Headers.ContentType = Protobuf;
        using var response = await _client.SendAsync(request, token);
        return (response.StatusCode, await response.Content.ReadAsByteArrayAsync(token));
    }
}
