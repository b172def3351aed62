using System.Text.Json;
using Kv.Node.Engine.Replication;
using Kv.Node.Peers;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>/version</c>: the versions of the server and the cluster.</summary>
internal sealed class VersionEndpoint(ReplicatedStore store)
{
    public async Task ServeAsync(HttpContext context)
    {
        if (!await TextResponses.RefuseUnlessGetAsync(context))
        {
            var report = VersionReport.Of(store.State);
            await TextResponses.JsonAsync(
                context.Response,
                JsonSerializer.Serialize(report, PeerJson.Default.VersionReport));
        }
    }
}
