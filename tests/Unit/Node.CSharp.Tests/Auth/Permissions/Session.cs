using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Kv.Common.Protos;
using Kv.Common.Protos.Elections;
using Kv.Node.Tests.Http;

namespace Kv.Node.Tests.Auth.Permissions;

/// <summary>The gRPC clients of one user. Every call has the user's token and a deadline.</summary>
internal sealed class Session(RunningNode node, string? token) : Interceptor
{
    public const string Password = "secret";

    public string? Token => token;

    public KV.KVClient Keys => new(Invoker);

    public Common.Protos.Changes.Changes.ChangesClient Changes => new(Invoker);

    public Common.Protos.Secrets.Secrets.SecretsClient Secrets => new(Invoker);

    public Lease.LeaseClient Leases => new(Invoker);

    public Common.Protos.Watch.WatchClient Watches => new(Invoker);

    public Common.Protos.Auth.AuthClient Users => new(Invoker);

    public Common.Protos.Locks.Lock.LockClient Locks => new(Invoker);

    public Election.ElectionClient Elections => new(Invoker);

    public Maintenance.MaintenanceClient Maintenance => new(Invoker);

    private CallInvoker Invoker => node.Channel.Intercept(this);

    public static async Task<Session> LogInAsync(RunningNode node, string user)
    {
        var request = new AuthenticateRequest { Name = user, Password = Password };
        return new(node, (await new Session(node, null).Users.AuthenticateAsync(request)).Token);
    }

    /// <summary>Returns the first response of a stream, and ends the call.</summary>
    public static async Task<IMessage> FirstAsync<T>(AsyncServerStreamingCall<T> call)
        where T : class, IMessage
    {
        using (call)
        {
            return await NextAsync(call.ResponseStream);
        }
    }

    public static async Task<T> NextAsync<T>(IAsyncStreamReader<T> responses)
        where T : class =>
        await responses.MoveNext() ? responses.Current : throw new EndOfStreamException();

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) => continuation(request, Sign(context));

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation) =>
        continuation(request, Sign(context));

    public override AsyncDuplexStreamingCall<TRequest, TResponse>
        AsyncDuplexStreamingCall<TRequest, TResponse>(
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation) =>
        continuation(Sign(context));

    private ClientInterceptorContext<TRequest, TResponse> Sign<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class
    {
        Metadata headers = token is null ? [] : [new("token", token)];
        return new(context.Method, context.Host, new(headers, DateTime.UtcNow + RunningNode.TimeLimit));
    }
}
