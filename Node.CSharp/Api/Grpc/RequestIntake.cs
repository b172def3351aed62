using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;

namespace Kv.Node.Api.Grpc;

/// <summary>The limits for the requests of RPCs, in gRPC and in JSON.</summary>
/// <param name="MessageBytesMax">The size of the largest ordinary message.</param>
/// <param name="Identify">Decides whether a caller has a login.</param>
internal sealed record RequestIntake(
    int MessageBytesMax,
    RequestBudget Budget,
    Func<CallOrigin, CancellationToken, ValueTask<Sender>> Identify)
{
    /// <inheritdoc cref="RequestBudget.AdmitAsync"/>
    public async ValueTask<Upload> AdmitAsync(
        CallOrigin origin, RpcInfo rpc, long bytes, CancellationToken token)
    {
        var sender = rpc.IsLogin ? Sender.Login : await Identify(origin, token);
        return await Budget.AdmitAsync(sender, bytes, token);
    }
}
