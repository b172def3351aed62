using Grpc.Core;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Common.Protos.Health;
using ServingStatus = Kv.Common.Protos.Health.HealthCheckResponse.Types.ServingStatus;

namespace Kv.Node.Api.Grpc;

/// <summary>gRPC's health service. As in etcd, it reports only whether the server is running; /readyz also checks for a leader. A
/// member reports NOT_SERVING before it shuts down.</summary>
internal sealed class HealthCalls(IHostApplicationLifetime lifetime)
{
    public const string Service = "grpc.health.v1.Health";

    /// <summary>The only known service name: the server as a whole.</summary>
    private const string Server = "";

    private ServingStatus Status =>
        lifetime.ApplicationStopping.IsCancellationRequested ? ServingStatus.NotServing : ServingStatus.Serving;

    public ValueTask<HealthCheckResponse> CheckAsync(HealthCheckRequest request, Caller caller, CallToken token) =>
        request.Service == Server
            ? new(new HealthCheckResponse { Status = Status })
            : throw new EtcdException(StatusCode.NotFound, "unknown service");

    /// <summary>Sends the current status, and the new one when the server shuts down.</summary>
    public async Task WatchAsync(
        HealthCheckRequest request, IAsyncStreamWriter<HealthCheckResponse> responses, CallIdentity identity, CancellationToken token)
    {
        var isKnown = request.Service == Server;
        await responses.WriteAsync(new HealthCheckResponse { Status = isKnown ? Status : ServingStatus.ServiceUnknown }, token);
        await Task.Delay(Timeout.InfiniteTimeSpan, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isKnown && lifetime.ApplicationStopping.IsCancellationRequested)
        {
            await responses.WriteAsync(new HealthCheckResponse { Status = Status }, CancellationToken.None);
        }

        token.ThrowIfCancellationRequested();
    }
}
