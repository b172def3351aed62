using System.Globalization;
using Kv.Core.Apply;
using Kv.Core.V2;
using Kv.Node.Api.Http;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.V2;

/// <summary>Writes v2 responses: headers, status and a JSON body.</summary>
internal sealed class V2Responses(NodeContext node, Leadership leadership)
{
    private const string Json = "application/json";
    private const string ClusterIdHeader = "X-Etcd-Cluster-Id";
    private const string IndexHeader = "X-Etcd-Index";

    /// <summary>Sets the header with the cluster ID.</summary>
    public void SetCluster(HttpResponse response) =>
        response.Headers[ClusterIdHeader] = node.ClusterId.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Sets the headers with the indexes of the v2 tree and the log.</summary>
    public void SetIndexes(HttpResponse response, ulong index, StoreState state)
    {
        response.ContentType = Json;
        response.Headers[IndexHeader] = Decimal(index);
        response.Headers["X-Raft-Index"] = Decimal(state.AppliedIndex);
        response.Headers["X-Raft-Term"] = Decimal(leadership.Term);
    }

    /// <summary>Writes a JSON document with its content length. For HEAD, only the length is sent.</summary>
    public static async Task WriteAsync(HttpContext context, int status, ReadOnlyMemory<byte> body)
    {
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = Json;
        response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await response.Body.WriteAsync(body, context.RequestAborted);
        }
    }

    /// <summary>Writes an error of the v2 tree.</summary>
    public static Task WriteErrorAsync(HttpContext context, V2Error error)
    {
        context.Response.Headers[IndexHeader] = Decimal(error.Index);
        var json = new V2Json();
        json.Error(error);
        return WriteAsync(context, V2Errors.Status(error.Code), json.Written);
    }

    /// <summary>Writes an error from outside the v2 tree, such as a missing leader or a timeout, with index 0.</summary>
    public static Task WriteErrorAsync(HttpContext context, EtcdException error)
    {
        var cause = System.Text.Encoding.UTF8.GetBytes(error.Message);
        return WriteErrorAsync(context, new V2Error(V2Code.RaftInternal, cause, 0));
    }

    /// <summary>Writes an error of the endpoints for members, auth and stats.</summary>
    public static Task WriteMessageAsync(HttpContext context, int status, string message)
    {
        var json = new V2Json();
        json.Open();
        json.Field("message"u8, message);
        json.Close();
        return WriteAsync(context, status, json.Written);
    }

    /// <summary>Refuses all methods except the allowed ones.</summary>
    /// <returns>True if the request was refused.</returns>
    public static async Task<bool> RefuseUnlessAsync(HttpContext context, params string[] allowed)
    {
        if (allowed.Contains(context.Request.Method))
        {
            return false;
        }

        context.Response.Headers.Allow = string.Join(',', allowed);
        await TextResponses.ErrorAsync(context.Response, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed");
        return true;
    }

    private static string Decimal(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
