using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.V2;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.V2;

/// <summary>Writes to the v2 tree through the log.</summary>
internal static class V2Writes
{
    /// <returns>The reply of the tree, which may be an error.</returns>
    /// <exception cref="EtcdException">The request did not reach the tree, or its outcome is unknown.</exception>
    public static async Task<V2Reply> WriteV2Async(this ReplicatedStore store, V2Request request, CancellationToken token)
    {
        var caller = await store.HearCallerAsync(token);
        var cost = store.State.V2.GrowthOf(request);
        var outcome = await store.ProposeAsync(Command.NewV2Write(request), Caller.Node, cost, caller);
        return outcome.Reply as V2Reply ?? throw StoreErrors.ToException(outcome.Error);
    }
}
