using System.Text.Json;
using Kv.Node.Engine.Joining;

namespace Kv.Node.Api.Http;

/// <summary>Serves <c>GET /kv/joins</c>: the progress of joins. Like metrics, it needs no login and has no names or addresses.</summary>
internal sealed class JoinsEndpoint(JoinSubsystem joins)
{
    public const string Path = "/kv/joins";

    public async Task ServeAsync(HttpContext context)
    {
        if (!await TextResponses.RefuseUnlessGetAsync(context))
        {
            var list = JsonSerializer.Serialize(await joins.ReadProgressAsync(context.RequestAborted), JoinJson.Default.JoinProgressArray);
            await TextResponses.JsonAsync(context.Response, $"{{\"joins\":{list}}}");
        }
    }
}
