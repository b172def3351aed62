using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Requests;
using Kv.Node.Net;
using Kv.Node.Peers.Etcd;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Kv.Node.Peers;

/// <summary>Checks the identity of requests between members. The cluster and receiver ids must match, and the sender
/// must share this member's history and must not have been removed. While this member has no data, it also rejects
/// senders that know it as started. Raft messages are accepted from unknown members, because membership changes reach
/// members at different times, and a new member must be able to communicate with those that do not know it yet. All
/// other requests require a current member. Only TLS authenticates the sender (--peer-client-cert-auth).</summary>
internal sealed class PeerGate(PeerServerContext context, ILogger logger)
{
    /// <summary>Serves an upload: checks the sender and passes on its id.</summary>
    public RequestDelegate Upload(Func<HttpContext, ulong, Task> receive) => async http =>
    {
        var isOfEtcd = EtcdSnapshots.IsOne(http) && context.Handler.State.Etcd is not null;
        var sender = await AdmitAsync(http, isOfEtcd);
        if (sender == 0)
        {
            return;
        }

        if (!isOfEtcd && PeerRelease.FindRefusal(context.Handler.State, http.Request.Headers) is { } refusal)
        {
            await RefuseAsync(http, StatusCodes.Status412PreconditionFailed, refusal);
            return;
        }

        RemoveLimits(http);
        await receive(http, sender);
    };

    /// <summary>Serves a request that anyone may send.</summary>
    public RequestDelegate Public(RequestDelegate serve) => async http =>
    {
        if (await AdmitAsync(http, PeerAccess.Anyone))
        {
            await serve(http);
        }
    };

    /// <summary>Returns the sender's id, or 0 if the request was rejected and the response has been sent.</summary>
    /// <param name="isOfEtcd">Whether the sender is an etcd member. These include the receiver's id in some requests
    /// only.</param>
    public async Task<ulong> AdmitAsync(HttpContext http, bool isOfEtcd = false)
    {
        var sender = PeerHeaders.ReadId(http.Request.Headers, PeerHeaders.From);
        if ((CheckIds(http.Request.Headers, sender, isOfEtcd) ?? CheckHistory(http.Request.Headers, sender)) is not var (status, reason))
        {
            return sender;
        }

        await RefuseAsync(http, status, reason);
        return 0;
    }

    /// <summary>Returns false if the request was rejected and the response has been sent.</summary>
    public async Task<bool> AdmitAsync(HttpContext http, PeerAccess access)
    {
        var headers = http.Request.Headers;
        var sender = PeerHeaders.ReadId(headers, PeerHeaders.From);
        var refusal = access switch
        {
            PeerAccess.Anyone => CheckTarget(headers),
            PeerAccess.Certified => CheckCertificate(http) ?? CheckTarget(headers),
            PeerAccess.AnyHistory => CheckIds(headers, sender, isOfEtcd: false),
            _ => CheckIds(headers, sender, isOfEtcd: false) ?? CheckHistory(headers, sender) ?? CheckMembership(sender),
        };
        if (refusal is var (status, reason))
        {
            await RefuseAsync(http, status, reason);
            return false;
        }

        if (access == PeerAccess.AnyHistory)
        {
            CompareRosters(headers, sender);
        }

        return true;
    }

    /// <summary>The peer port requests a certificate only if it also verifies it.</summary>
    public static (int Status, string Reason)? CheckCertificate(HttpContext http) =>
        http.Connection.ClientCertificate is null ? (StatusCodes.Status403Forbidden, "joins require peer certificates") : null;

    public Task RefuseAsync(HttpContext http, int status, string reason) => RefuseAsync(http, status, reason, logger);

    /// <summary>Responds with an error and logs it.</summary>
    public static async Task RefuseAsync(HttpContext http, int status, string reason, ILogger log)
    {
        var remote = http.Connection.RemoteIpAddress?.ToString() ?? "?";
        log.PeerRequestRefused(http.Request.Path, remote, status, reason);
        http.Response.StatusCode = status;
        if (status == StatusCodes.Status412PreconditionFailed)
        {
            // The sender may have used an outdated address, and must look it up again.
            http.Response.Headers.Connection = "close";
        }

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

    /// <summary>A request that names its receiver must have reached it.</summary>
    private (int Status, string Reason)? CheckTarget(IHeaderDictionary headers) =>
        PeerHeaders.ReadId(headers, PeerHeaders.To) is var target and not 0 && target != context.Options.MemberId
            ? (StatusCodes.Status412PreconditionFailed, Mismatch("member", context.Options.MemberId, target))
            : null;

    private (int Status, string Reason)? CheckIds(IHeaderDictionary headers, ulong sender, bool isOfEtcd)
    {
        var options = context.Options;
        var cluster = PeerHeaders.ReadId(headers, PeerHeaders.ClusterId);
        var target = PeerHeaders.ReadId(headers, PeerHeaders.To);
        return sender == 0 ? (StatusCodes.Status400BadRequest, $"no valid {PeerHeaders.From} header")
            : cluster != options.ClusterId ? (StatusCodes.Status412PreconditionFailed,
                Mismatch("cluster", options.ClusterId, cluster))
            : target != options.MemberId && !(isOfEtcd && target == 0) ? (StatusCodes.Status412PreconditionFailed,
                Mismatch("member", options.MemberId, target))
            : sender == options.MemberId ? (StatusCodes.Status412PreconditionFailed,
                $"member ID mismatch: this member has the sender's id {PeerHeaders.Hex(sender)}")
            : null;
    }

    private (int Status, string Reason)? CheckHistory(IHeaderDictionary headers, ulong sender) => CompareRosters(headers, sender) switch
    {
        null => (StatusCodes.Status400BadRequest, $"invalid {PeerHeaders.Roster} header"),
        // A removal in this history does not apply to a member of another one.
        RosterVerdict.OtherHistory => (StatusCodes.Status412PreconditionFailed,
            $"members {PeerHeaders.Hex(sender)} and {PeerHeaders.Hex(context.Options.MemberId)} have different histories"),
        _ when context.IsRemoved(sender) => (StatusCodes.Status410Gone, $"member {PeerHeaders.Hex(sender)} has been removed from the cluster"),
        RosterVerdict.PeerDataLost when !IsFromFirstStart(headers, sender) => DataLost(sender),
        RosterVerdict.OwnDataLost => DataLost(context.Options.MemberId),
        _ when headers.ContainsKey(PeerHeaders.ToStarted) && !context.Handler.ConfirmStarted() => DataLost(context.Options.MemberId),
        _ => null,
    };

    /// <summary>A request from before the sender chose its directory id can arrive after that id, on another
    /// connection or from a third member.</summary>
    private bool IsFromFirstStart(IHeaderDictionary headers, ulong sender) =>
        context.Handler.Roster.IsChosenBy(sender, PeerHeaders.ReadId(headers, PeerHeaders.Process));

    /// <returns>Null if the header is malformed.</returns>
    private RosterVerdict? CompareRosters(IHeaderDictionary headers, ulong sender) =>
        !headers.TryGetValue(PeerHeaders.Roster, out var text) ? RosterVerdict.Compatible
        : Roster.Parse(text.ToString()) is { } theirs ? context.Handler.Compare(sender, theirs)
        : null;

    private static (int Status, string Reason) DataLost(ulong member) =>
        (StatusCodes.Status412PreconditionFailed, $"member {PeerHeaders.Hex(member)} has lost its data");

    private static string Mismatch(string what, ulong own, ulong given) =>
        $"{what} ID mismatch: this is {what} {PeerHeaders.Hex(own)}, the request is for {PeerHeaders.Hex(given)}";

    private (int Status, string Reason)? CheckMembership(ulong sender) => context.Members().Any(member => member.Id == sender)
        ? null
        : (StatusCodes.Status403Forbidden, $"{PeerHeaders.Hex(sender)} is not a member of this cluster");
}
