using Kv.Node.Diagnostics;
using Kv.Node.Net;
using Kv.Node.Peers.Etcd;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Kv.Node.Peers;

/// <summary>Checks the identity of requests between members. The cluster and receiver ids must match, and the sender
/// must not have been removed. While this member has no data, it also rejects senders that know it as started. Raft
/// messages are accepted from unknown members, because membership changes reach members at different times, and a new
/// member must be able to communicate with those that do not know it yet. All other requests require a current
/// member. Only TLS authenticates the sender (--peer-client-cert-auth).</summary>
internal sealed class PeerGate(PeerServerContext context, ILogger logger)
{
    /// <summary>Serves an upload: checks the sender and passes on its id.</summary>
    public RequestDelegate Upload(Func<HttpContext, ulong, Task> receive) => async http =>
    {
        if (await AdmitAsync(http, isOfEtcd: EtcdSnapshots.IsOne(http) && context.Handler.State.Etcd is not null) is var sender and not 0)
        {
            RemoveLimits(http);
            await receive(http, sender);
        }
    };

    /// <summary>Returns the sender's id, or 0 if the request was rejected and the response has been sent.</summary>
    /// <param name="isOfEtcd">Whether the sender is an etcd member. These include the receiver's id in some requests
    /// only.</param>
    public async Task<ulong> AdmitAsync(HttpContext http, bool isOfEtcd = false)
    {
        var options = context.Options;
        var sender = PeerHeaders.ReadId(http.Request.Headers, PeerHeaders.From);
        var cluster = PeerHeaders.ReadId(http.Request.Headers, PeerHeaders.ClusterId);
        var target = PeerHeaders.ReadId(http.Request.Headers, PeerHeaders.To);
        var (status, reason) =
            sender == 0 ? (StatusCodes.Status400BadRequest, $"no valid {PeerHeaders.From} header")
            : cluster != options.ClusterId ? (StatusCodes.Status412PreconditionFailed,
                Mismatch("cluster", options.ClusterId, cluster))
            : target != options.MemberId && !(isOfEtcd && target == 0) ? (StatusCodes.Status412PreconditionFailed,
                Mismatch("member", options.MemberId, target))
            : sender == options.MemberId ? (StatusCodes.Status412PreconditionFailed,
                $"member ID mismatch: this member has the sender's id {PeerHeaders.Hex(sender)}")
            : context.IsRemoved(sender) ? (StatusCodes.Status410Gone,
                $"member {PeerHeaders.Hex(sender)} has been removed from the cluster")
            : http.Request.Headers.ContainsKey(PeerHeaders.ToStarted) && !context.Handler.ConfirmStarted()
                ? (StatusCodes.Status412PreconditionFailed,
                    $"member {PeerHeaders.Hex(options.MemberId)} has lost its data")
            : (0, "");
        if (status == 0)
        {
            return sender;
        }

        await RefuseAsync(http, status, reason);
        return 0;
    }

    /// <summary>Like <see cref="AdmitAsync"/>, but accepts only current members.</summary>
    public async Task<ulong> AdmitMemberAsync(HttpContext http)
    {
        var sender = await AdmitAsync(http);
        if (sender == 0 || context.Members().Any(member => member.Id == sender))
        {
            return sender;
        }

        await RefuseAsync(http, StatusCodes.Status403Forbidden, $"{PeerHeaders.Hex(sender)} is not a member of this cluster");
        return 0;
    }

    /// <summary>Responds with an error and logs it.</summary>
    public async Task RefuseAsync(HttpContext http, int status, string reason)
    {
        var remote = http.Connection.RemoteIpAddress?.ToString() ?? "?";
        logger.PeerRequestRefused(http.Request.Path, remote, status, reason);
        http.Response.StatusCode = status;
        http.Response.ContentType = "text/plain; charset=utf-8";
        await http.Response.WriteAsync(reason + "\n", http.RequestAborted);
    }

    /// <summary>Removes the limits for client requests, because these bodies have no end and may transfer little data.</summary>
    public static void RemoveLimits(HttpContext http)
    {
        if (http.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
        {
            rate.MinDataRate = null;
        }

        BodyLimit.Set(http, null);
    }

    private static string Mismatch(string what, ulong own, ulong given) =>
        $"{what} ID mismatch: this is {what} {PeerHeaders.Hex(own)}, the request is for {PeerHeaders.Hex(given)}";
}
