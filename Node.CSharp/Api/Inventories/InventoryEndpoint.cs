using System.Text.Json;
using Kv.Core.Apply;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Http;
using Kv.Node.Api.Json;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Inventories;

/// <summary>Serves <c>GET /kv/inventory</c> to root. It uses this member's own state, so that it also works
/// without a quorum.</summary>
internal sealed class InventoryEndpoint(ReplicatedStore store, RpcGate gate)
{
    public const string Path = "/kv/inventory";

    public async Task ServeAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        try
        {
            var (origin, token) = (CallOrigin.OfGateway(context), context.RequestAborted);
            gate.Check(origin, servedByLearner: true, servedByFenced: false, requiresLeader: false);
            var state = await gate.ServeAsync(
                origin, AccessRule.Root, _ => new ValueTask<StoreState>(store.State), token);

            // With many leases, the search takes too long for a thread that serves connections.
            var inventory = await Task.Run(() => StateInventory.OfAsync(state, store.Values, token), token);
            context.Response.Headers.CacheControl = "no-store";
            await TextResponses.JsonAsync(
                context.Response, JsonSerializer.Serialize(inventory, InventoryJson.Default.Inventory));
        }
        catch (EtcdException refusal)
        {
            await JsonErrors.WriteAsync(context.Response, refusal.Code, refusal.Message);
        }
    }
}
