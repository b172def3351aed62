using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;

namespace Kv.Node.Api.Watch;

/// <summary>Handles the Watch service for gRPC and JSON.</summary>
internal sealed class WatchCalls(WatchHub hub, WatchSettings settings, ResponseHeaders headers)
{
    private static readonly TimeSpan FrequentProgress = TimeSpan.FromSeconds(1);

    private readonly Func<long, ResponseHeader> _header = headers.At;

    /// <summary>Serves a stream until the token is cancelled.</summary>
    public async Task ServeAsync(
        IAsyncStreamReader<WatchRequest> requests,
        IAsyncStreamWriter<WatchResponse> responses,
        CallIdentity identity,
        CancellationToken token)
    {
        var own = identity.WantsFrequentProgress
            ? settings with { ProgressInterval = FrequentProgress }
            : settings;
        using var stream = new ServerWatchStream(hub, own, _header, responses, identity);
        await stream.RunAsync(requests, token);
    }
}
