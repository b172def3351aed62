using Grpc.Core;
using Kv.Node.Api.Auth;

namespace Kv.Node.Api.Grpc;

/// <summary>Sends the responses to one request only as long as its login has not been ended.</summary>
internal sealed class LoginWriter<T>(IAsyncStreamWriter<T> responses, CallIdentity identity)
    : IAsyncStreamWriter<T>
{
    public WriteOptions? WriteOptions
    {
        get => responses.WriteOptions;
        set => responses.WriteOptions = value;
    }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(T message, CancellationToken cancellationToken) =>
        identity.FindEndOfLogin() is { } refusal
            ? Task.FromException(refusal)
            : responses.WriteAsync(message, cancellationToken);
}
