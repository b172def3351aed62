using System.Globalization;
using System.Text;
using Kv.Core.Apply;
using Kv.Node.Api.Http;
using Kv.Node.Engine.Replication;
using Kv.Node.V2.Auth;

namespace Kv.Node.V2;

/// <summary>Serves <c>/v2/members</c> and <c>/v2/machines</c>.</summary>
internal sealed class V2Members(ReplicatedStore store, Leadership leadership, V2MemberChanges changes, V2Access access, V2Responses responses)
{
    public static ReadOnlySpan<byte> Prefix => "/v2/members"u8;

    public static ReadOnlySpan<byte> MachinesPath => "/v2/machines"u8;

    public async Task ServeAsync(HttpContext context, V2Target target)
    {
        if (await V2Responses.RefuseUnlessAsync(context, "GET", "POST", "DELETE", "PUT"))
        {
            return;
        }

        if (!await access.MayChangeMembersAsync(context))
        {
            await V2Responses.WriteMessageAsync(context, StatusCodes.Status401Unauthorized, V2Access.Refusal);
            return;
        }

        responses.SetCluster(context.Response);
        var name = Encoding.UTF8.GetString(target.After(Prefix.Length));
        await (context.Request.Method switch
        {
            "GET" => ReadAsync(context, name),
            // As in etcd, ignore the rest of the path.
            "POST" => changes.AddAsync(context),
            _ when name.Length == 0 => TextResponses.ErrorAsync(
                context.Response, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed"),
            "PUT" => changes.UpdateAsync(context, name[1..]),
            _ => changes.RemoveAsync(context, name[1..]),
        });
    }

    public static void Write(V2Json json, Member member)
    {
        json.Open();
        json.Field("id"u8, member.Id.ToString("x", CultureInfo.InvariantCulture));
        json.Field("name"u8, member.Name);
        json.Field("peerURLs"u8);
        Write(json, member.PeerUrls);
        json.Field("clientURLs"u8);
        Write(json, member.ClientUrls);
        json.Close();
    }

    /// <summary>Responds with the client URLs of all members as text, for clients of etcd 0.4.</summary>
    public async Task ServeMachinesAsync(HttpContext context)
    {
        if (!await V2Responses.RefuseUnlessAsync(context, "GET", "HEAD"))
        {
            var urls = store.State.Members.SelectMany(m => m.ClientUrls).Order(StringComparer.Ordinal);
            var body = string.Join(", ", urls);
            context.Response.ContentType = "text/plain; charset=utf-8";
            context.Response.ContentLength = Encoding.UTF8.GetByteCount(body);
            if (HttpMethods.IsGet(context.Request.Method))
            {
                await context.Response.WriteAsync(body, context.RequestAborted);
            }
        }
    }

    private Task ReadAsync(HttpContext context, string name) => name switch
    {
        "" => ListAsync(context),
        "/leader" => LeaderAsync(context),
        _ => V2Responses.WriteMessageAsync(context, StatusCodes.Status404NotFound, "Not found"),
    };

    private Task ListAsync(HttpContext context)
    {
        var json = new V2Json();
        json.Raw("{\"members\":["u8);
        var members = store.State.Members;
        for (var i = 0; i < members.Count; i++)
        {
            json.Raw(i > 0 ? ","u8 : default);
            Write(json, members[i]);
        }

        json.Raw("]}\n"u8);
        return V2Responses.WriteAsync(context, StatusCodes.Status200OK, json.Written);
    }

    private Task LeaderAsync(HttpContext context)
    {
        var leader = leadership.Leader;
        if (store.State.Members.FirstOrDefault(m => m.Id == leader) is not { } member)
        {
            return V2Responses.WriteMessageAsync(
                context, StatusCodes.Status503ServiceUnavailable, "During election");
        }

        var json = new V2Json();
        Write(json, member);
        json.Raw("\n"u8);
        return V2Responses.WriteAsync(context, StatusCodes.Status200OK, json.Written);
    }

    private static void Write(V2Json json, string[] texts)
    {
        json.Raw("["u8);
        for (var i = 0; i < texts.Length; i++)
        {
            json.Raw(i > 0 ? ","u8 : default);
            json.Text(texts[i]);
        }

        json.Raw("]"u8);
    }
}
