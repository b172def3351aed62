using Grpc.Core;
using Kv.Common.Net;
using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Api.Json;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>POST /kv/kerberos?user=</c>, the login for browsers and other HTTP clients that send
/// a ticket when a server asks for one (RFC 4559).</summary>
internal sealed class KerberosEndpoint(RpcCatalog rpcs, IdentityLogins? identities = null)
{
    public async Task ServeAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        response.Headers.CacheControl = "no-store";
        if (IsFromOtherOrigin(request))
        {
            var refusal = Refuse(new("pages of other origins cannot log in with a domain account"), context);
            await JsonErrors.WriteAsync(response, StatusCode.PermissionDenied, refusal.Message);
            return;
        }

        if (!HttpMethods.IsPost(request.Method))
        {
            response.Headers.Allow = HttpMethods.Post;
            await TextResponses.ErrorAsync(
                response, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed");
            return;
        }

        // These refusals come before the challenge, so that the client keeps its ticket to itself.
        if (!request.IsHttps || identities?.Kerberos.MayBeConfigured != true)
        {
            var refusal = Refuse(
                request.IsHttps ? KerberosLogins.NotConfigured : KerberosLogins.WithoutTls, context);
            await JsonErrors.WriteAsync(response, refusal.Code, refusal.Message);
            return;
        }

        if (request.Headers.Authorization.ToString() is { Length: > 0 } header)
        {
            await LogInAsync(context, header);
            return;
        }

        // A client that cannot get a ticket shows this response.
        response.Headers.WWWAuthenticate = DomainToken.Scheme;
        var advice = KerberosAdvice.NoServiceTicket(request.Host.Host.Trim('[', ']'));
        await JsonErrors.WriteAsync(response, StatusCode.Unauthenticated, $"authentication failed, {advice}");
    }

    /// <summary>Browsers send tickets without asking their user, so --cors does not apply here.</summary>
    private static bool IsFromOtherOrigin(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "same-origin" or "none")
        || (request.Headers.Origin.ToString() is { Length: > 0 } origin
            && !origin.Equals(
                $"{request.Scheme}://{request.Host.Value}", StringComparison.OrdinalIgnoreCase));

    private EtcdException Refuse(KerberosException refusal, HttpContext context) =>
        identities?.Kerberos.Refuse(refusal, new HttpMetadata(context).Client) ?? refusal.ForCaller();

    /// <summary>Runs the usual call for logins, with its checks, metrics and audit log.</summary>
    private async Task LogInAsync(HttpContext context, string header)
    {
        var login =
            new AuthenticateRequest { Name = context.Request.Query["user"].ToString(), Password = header };
        var origin = CallOrigin.OfGateway(context) with
        {
            ReplyToTicket = value => context.Response.Headers.WWWAuthenticate = value,
        };
        try
        {
            var reply = (AuthenticateResponse)await rpcs.Authenticate.InvokeAsync(
                request => ((AuthenticateRequest)request).MergeFrom(login), origin, context.RequestAborted);
            var token = DomainToken.Parse(reply.Token)!;
            context.Response.ContentType = JsonErrors.ContentType;
            await context.Response.BodyWriter.WriteAsync(ProtoJsonWriter.ToBytes(json =>
            {
                json.WriteStartObject();
                json.WriteString("token", reply.Token);
                json.WriteString("user", token.User);
                json.WriteString("principal", token.Principal);
                json.WriteEndObject();
            }));
        }
        catch (RpcException refusal)
        {
            await JsonErrors.WriteAsync(context.Response, refusal.StatusCode, refusal.Status.Detail);
        }
    }
}
