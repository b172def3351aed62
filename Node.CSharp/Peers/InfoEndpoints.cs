using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Node.Engine.Membership;
using Microsoft.AspNetCore.Http;

namespace Kv.Node.Peers;

/// <summary>Serves the public endpoints of the peer port: members, version and probes.</summary>
internal sealed class InfoEndpoints(PeerServerContext context)
{
    /// <summary>GET /members.</summary>
    public Task MembersAsync(HttpContext http)
    {
        var documents = context.Members().Select(MemberDocument.Of).ToArray();
        http.Response.Headers[PeerHeaders.ClusterId] = PeerHeaders.Hex(context.Options.ClusterId);
        return WriteAsync(http, JsonSerializer.SerializeToUtf8Bytes(documents, PeerJson.Default.MemberDocumentArray));
    }

    /// <summary>GET /version.</summary>
    public Task VersionAsync(HttpContext http) =>
        WriteAsync(http, JsonSerializer.SerializeToUtf8Bytes(context.Version(), PeerJson.Default.VersionReport));

    /// <summary>GET /raft/probing.</summary>
    public Task ProbeAsync(HttpContext http)
    {
        http.Response.Headers[PeerHeaders.Process] = PeerHeaders.Hex(context.Options.ProcessId);
        http.Response.Headers[PeerHeaders.Clock] =
            ((ulong)Stopwatch.GetElapsedTime(0).TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        var now = DateTimeOffset.UtcNow.ToString("O", CultureInfo.InvariantCulture);
        return WriteAsync(http, Encoding.ASCII.GetBytes($$"""{"OK":true,"Now":"{{now}}"}"""));
    }

    private static async Task WriteAsync(HttpContext http, byte[] json)
    {
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = json.Length;
        await http.Response.Body.WriteAsync(json, http.RequestAborted);
    }
}
