using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;
using Microsoft.AspNetCore.Http;
using Message = Kv.Common.Protos.Raft.Message;

namespace Kv.Node.Peers.Etcd;

/// <summary>Serves the requests of etcd members on the peer port.</summary>
internal sealed class EtcdEndpoints(PeerServerContext context, PeerGate gate, CancellationToken stopping)
{
    /// <summary>The content type that distinguishes etcd's requests from Kv's on the same path.</summary>
    public const string Protobuf = "application/protobuf";

    /// <summary>Maximum size of a request body.</summary>
    private const int QueryBytesMax = 64 * 1024;

    /// <summary>Whether this cluster has etcd members, whose requests do not identify the sender.</summary>
    private bool HasEtcd => context.Handler.State.Etcd is not null;

    private bool IsLeaseQuery(HttpContext http) => HasEtcd && http.Request.ContentType == Protobuf;

    /// <summary>Returns true for a request without a sender id, if the cluster has etcd members.</summary>
    private bool IsOpenQuery(HttpContext http) => HasEtcd && !http.Request.Headers.ContainsKey(PeerHeaders.From);

    /// <summary>GET /raft/stream/msgapp/… and /raft/stream/message/…: sends messages until the connection ends.</summary>
    public async Task StreamAsync(HttpContext http)
    {
        if (http.Request.Headers.ContainsKey(PeerHeaders.Own))
        {
            await gate.RefuseAsync(http, StatusCodes.Status421MisdirectedRequest, "Kv members use a separate stream protocol");
            return;
        }

        var kind = Enum.GetValues<EtcdStreamKind>()
            .Where(kind => PeerPaths.NameOf(kind) == PeerRoutes.Segment(http, ^2))
            .Cast<EtcdStreamKind?>().FirstOrDefault();
        if (kind is null)
        {
            await gate.RefuseAsync(http, StatusCodes.Status404NotFound, "no such stream");
        }
        else if (await AdmitAsync(http) is { } link)
        {
            await link.ServeAsync(kind.Value, http, stopping);
        }
    }

    /// <summary>POST /raft: receives one message.</summary>
    public async Task MessageAsync(HttpContext http)
    {
        if (await AdmitAsync(http) is not { } link)
        {
            return;
        }

        PeerGate.RemoveLimits(http);
        if (http.Request.ContentLength is not { } length || length > context.Options.FrameBytesMax)
        {
            await gate.RefuseAsync(http, StatusCodes.Status413PayloadTooLarge, "the message is too large or has no Content-Length");
            return;
        }

        var body = new byte[length];
        await http.Request.Body.ReadExactlyAsync(body, http.RequestAborted);
        try
        {
            link.Deliver(Message.Parser.ParseFrom(body));
            http.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        catch (InvalidProtocolBufferException)
        {
            await gate.RefuseAsync(http, StatusCodes.Status400BadRequest, "invalid message");
        }
    }

    /// <summary>Serves a request that arrived in etcd's own format; returns null for any other.</summary>
    public Task? TryServe(HttpContext http, PeerRequest request) =>
        request == PeerCatalog.RenewLeases && IsLeaseQuery(http) ? RenewLeaseAsync(http)
        : request == PeerCatalog.LeaseTimeToLive && IsLeaseQuery(http) ? LeaseTimeToLiveAsync(http)
        : request == PeerCatalog.Hash && IsOpenQuery(http) ? HashAsync(http)
        : null;

    /// <summary>POST /leases.</summary>
    private Task RenewLeaseAsync(HttpContext http) => AnswerAsync(
        http, LeaseKeepAliveRequest.Parser,
        async (request, token) => (await context.HandleAsync(PeerCatalog.RenewLeases, new([request.ID]), token))?.Ttls switch
        {
            null => (StatusCodes.Status500InternalServerError, null),
            [0] => (StatusCodes.Status404NotFound, null),
            var ttls => (StatusCodes.Status200OK, new LeaseKeepAliveResponse { Header = NewHeader(), ID = request.ID, TTL = ttls[0] }),
        });

    /// <summary>POST /leases/internal.</summary>
    private Task LeaseTimeToLiveAsync(HttpContext http) => AnswerAsync(
        http, LeaseInternalRequest.Parser,
        async (request, token) =>
        {
            var asked = request.LeaseTimeToLiveRequest ?? new LeaseTimeToLiveRequest();
            return await context.HandleAsync(PeerCatalog.LeaseTimeToLive, new(asked.ID), token) switch
            {
                null => (StatusCodes.Status500InternalServerError, null),
                { Remaining: < 0 } => (StatusCodes.Status404NotFound, null),
                var time => (StatusCodes.Status200OK, new LeaseInternalResponse
                {
                    LeaseTimeToLiveResponse = new LeaseTimeToLiveResponse
                    {
                        Header = NewHeader(),
                        ID = asked.ID,
                        TTL = time.Remaining,
                        GrantedTTL = time.Granted,
                        Keys = { KeysOf(asked) },
                    },
                }),
            };
        });

    /// <summary>GET /members/hashkv. As in etcd, operators can also use it.</summary>
    private async Task HashAsync(HttpContext http)
    {
        try
        {
            var query = await PeerDocuments.ReadAsync(http.Request.Body, CatalogJson.Default.HashQuery, http.RequestAborted);
            var hash = await context.HandleAsync(PeerCatalog.Hash, query ?? new(0), http.RequestAborted);
            var state = context.Handler.State;
            var answer = hash! with { Header = new(context.Options.ClusterId, context.Options.MemberId, state.Revision, state.AppliedTerm) };
            http.Response.ContentType = "application/json";
            await JsonSerializer.SerializeAsync(http.Response.Body, answer, CatalogJson.Default.EtcdHashAnswer, http.RequestAborted);
        }
        catch (JsonException)
        {
            await gate.RefuseAsync(http, StatusCodes.Status400BadRequest, "invalid request body");
        }
        catch (EtcdException error)
        {
            await RefuseAsync(http, StatusCodes.Status400BadRequest, error.Message);
        }
    }

    /// <summary>GET /downgrade/enabled.</summary>
    public async Task DowngradeEnabledAsync(HttpContext http)
    {
        http.Response.Headers[PeerHeaders.ClusterId] = PeerHeaders.Hex(context.Options.ClusterId);
        http.Response.ContentType = "text/plain";
        try
        {
            var state = await context.ReadState(http.RequestAborted);
            await http.Response.WriteAsync(state.DowngradeTarget.Length > 0 ? "true" : "false", http.RequestAborted);
        }
        catch (EtcdException error)
        {
            await RefuseAsync(http, StatusCodes.Status500InternalServerError, error.Message);
        }
    }

    /// <summary>POST /members/promote/….</summary>
    public async Task PromoteAsync(HttpContext http)
    {
        if (!await RequireEtcdAsync(http))
        {
            return;
        }

        var text = PeerRoutes.Segment(http, ^1);
        if (!ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            await gate.RefuseAsync(http, StatusCodes.Status404NotFound, "invalid member ID");
            return;
        }

        try
        {
            var promotion = MembershipRequestDocument.Of(MembershipRequest.Promote(id));
            if ((await context.HandleAsync(PeerCatalog.ChangeMembership, promotion, http.RequestAborted))?.ToResult() is { } result)
            {
                http.Response.ContentType = "application/json";
                await JsonSerializer.SerializeAsync(
                    http.Response.Body, [.. result.Members.Select(MemberDocument.Of)], PeerJson.Default.MemberDocumentArray,
                    http.RequestAborted);
                return;
            }

            await RefuseAsync(http, StatusCodes.Status500InternalServerError, "not the leader");
        }
        catch (EtcdException error)
        {
            var (status, reason) = EtcdPromotionErrors.ToResponse(error);
            await RefuseAsync(http, status, reason);
        }
    }

    /// <summary>etcd requires a header and fills in its fields.</summary>
    private ResponseHeader NewHeader() => new() { Revision = context.Handler.State.Revision };

    private IEnumerable<ByteString> KeysOf(LeaseTimeToLiveRequest request) =>
        request.Keys ? context.Handler.State.LeaseKeys(request.ID).Select(key => UnsafeByteOperations.UnsafeWrap(key)) : [];

    private async Task AnswerAsync<TQuery>(
        HttpContext http, MessageParser<TQuery> parser, Func<TQuery, CancellationToken, Task<(int Status, IMessage? Answer)>> answer)
        where TQuery : IMessage<TQuery>
    {
        if (http.Request.ContentLength is not { } length || length > QueryBytesMax)
        {
            await gate.RefuseAsync(http, StatusCodes.Status413PayloadTooLarge, "the request body is too large or has no Content-Length");
            return;
        }

        var body = new byte[length];
        await http.Request.Body.ReadExactlyAsync(body, http.RequestAborted);
        try
        {
            var (status, found) = await answer(parser.ParseFrom(body), http.RequestAborted);
            http.Response.StatusCode = status;
            http.Response.ContentType = Protobuf;
            await http.Response.Body.WriteAsync(found?.ToByteArray() ?? [], http.RequestAborted);
        }
        catch (InvalidProtocolBufferException)
        {
            await gate.RefuseAsync(http, StatusCodes.Status400BadRequest, "invalid request body");
        }
    }

    private static Task RefuseAsync(HttpContext http, int status, string reason)
    {
        http.Response.StatusCode = status;
        return http.Response.WriteAsync(reason + "\n", http.RequestAborted);
    }

    private async Task<bool> RequireEtcdAsync(HttpContext http)
    {
        if (!HasEtcd)
        {
            await gate.RefuseAsync(
                http, StatusCodes.Status412PreconditionFailed, "this cluster no longer accepts etcd members");
        }

        return HasEtcd;
    }

    private async Task<EtcdLink?> AdmitAsync(HttpContext http)
    {
        // etcd members check the status code only if the response contains the etcd release.
        http.Response.Headers[PeerHeaders.ClusterId] = PeerHeaders.Hex(context.Options.ClusterId);
        http.Response.Headers[PeerHeaders.Version] = ProductVersion.Etcd;

        // Check the sender first: a removed member must learn of its removal, so that it can stop.
        var sender = await gate.AdmitAsync(http, isOfEtcd: true);
        if (sender == 0 || !await RequireEtcdAsync(http))
        {
            return null;
        }

        context.PeerSeen(sender, PeerHeaders.ReadPeerUrls(http.Request.Headers));
        if (context.ToEtcd(sender) is { } link)
        {
            return link;
        }

        await gate.RefuseAsync(http, StatusCodes.Status404NotFound, $"member {PeerHeaders.Hex(sender)} is not known to this member yet");
        return null;
    }
}
