using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Hosting;
using Kv.Node.Platform.Threads;
using Kv.Node.Tests.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Xunit;

namespace Kv.Node.Tests.Grpc;

public sealed class BriefRangeTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    [Theory]
    [InlineData("a", 20, true)]
    [InlineData("b", 300, false)]
    public async Task A_socket_thread_finds_the_oldest_key_only_among_few_keys(
        string prefix, int keys, bool isInline)
    {
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddClientApi(fixture.Node.Engine)
            .BuildServiceProvider();
        var kv = services.GetRequiredService<KvCalls>();
        for (var i = keys; i > 0; i--)
        {
            await kv.PutAsync(
                new PutRequest { Key = ByteString.CopyFromUtf8($"{prefix}/{i}") }, Caller.Node, default);
        }

        var oldest = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(prefix + "/"),
            RangeEnd = ByteString.CopyFromUtf8(prefix + "0"),
            SortTarget = RangeRequest.Types.SortTarget.Create,
            SortOrder = RangeRequest.Types.SortOrder.Ascend,
            Limit = 1,
            Serializable = true,
        };
        var (context, before) = (new PostRecorder(), SynchronizationContext.Current);
        Task<RangeResponse>? reading = null;

        SynchronizationContext.SetSynchronizationContext(context);
        DeferredWork.Within(_ => reading = kv.RangeAsync(oldest, Caller.Node, default).AsTask(), null);
        SynchronizationContext.SetSynchronizationContext(before);

        Assert.Equal($"{prefix}/{keys}", Assert.Single((await reading!).Kvs).Key.ToStringUtf8());
        Assert.Equal(isInline, !context.HasPosted);
    }

    /// <summary>Notices when a method leaves its thread.</summary>
    private sealed class PostRecorder : SynchronizationContext
    {
        public bool HasPosted { get; private set; }

        public override void Post(SendOrPostCallback callback, object? state)
        {
            HasPosted = true;
            base.Post(callback, state);
        }
    }
}
