using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Hosting;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Tests.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Xunit;

namespace Kv.Node.Tests.Grpc;

public sealed class ServerStreamRpcTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    /// <summary>The snapshot of a large store would block a thread that must receive the heartbeats of other members.</summary>
    [Fact]
    public async Task A_stream_is_not_served_by_the_thread_that_reads_the_sockets()
    {
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddClientApi(fixture.Node.Engine)
            .BuildServiceProvider();
        var isSocketThread = new TaskCompletionSource<bool>();
        var rpc = new ServerStreamRpc<RangeRequest, RangeStreamResponse>(
            services.GetRequiredService<RpcGate>(),
            services.GetRequiredService<LeaderMonitor>(),
            new RpcInfo("etcdserverpb.KV", "RangeStream", AccessRule.Content),
            (_, _, _, _) =>
            {
                isSocketThread.SetResult(DeferredWork.IsOpen);
                return Task.CompletedTask;
            },
            CancellationToken.None);

        Task? serving = null;
        DeferredWork.Within(_ => serving = rpc.ServeAsync(
            new OneRequest(), new CallOrigin(new NoMetadata(), IsGateway: false), CancellationToken.None), null);

        await serving!.WaitAsync(Eventually.TimeLimit);
        Assert.False(await isSocketThread.Task);
    }

    private sealed class OneRequest : IMessageStream
    {
        public ValueTask<bool> ReadAsync(IMessage request, CancellationToken token) => new(true);

        public Task WriteAsync(IMessage message, bool isFollowed, CancellationToken token) => Task.CompletedTask;
    }

    private sealed class NoMetadata : ICallMetadata
    {
        public X509Certificate2? ClientCertificate => null;

        public string Client => "";

        public string? Find(string name) => null;
    }
}
