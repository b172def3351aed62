using System.Diagnostics;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Node.Api.Grpc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Protos;
using Kv.Node.Storage.Snapshots;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting;

/// <summary>Runs typical calls while the node starts, because the first calls of a process are slow: their code has to be loaded
/// and partly compiled. Another thread sends one call of each common kind to a temporary in-memory member. These calls do not
/// appear in data, metrics, traces or logs.</summary>
internal static class WarmUp
{
    private static readonly Uri[] Nowhere = [new("http://127.0.0.1:0")];
    private static readonly (string, string) JsonPut = ("/v3/kv/put", """{"key":"a2V5","value":"a2V5"}""");

    /// <summary>True in the native build, which has no code to load or compile.</summary>
    public static bool IsNative => !RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>Completes when later calls are fast.</summary>
    /// <param name="usesEpoll">True on Linux, whose sockets have code of their own to warm up.</param>
    /// <returns>A task that completes when the temporary member has stopped.</returns>
    public static async Task<Task> RunAsync(NodeMetrics metrics, bool usesEpoll)
    {
        // Make the calls children of an activity that is not recorded, so that they are not traced.
        using var untraced = new Activity("warm-up").Start();
        var options = new NodeOptions
        {
            InitialAdvertisePeerUrls = Nowhere,
            InitialCluster = [new InitialMember(new NodeOptions().Name, Nowhere)],
            ListenClientUrls = Nowhere,
            RecorderBytes = 0,
            // On an overloaded machine, the first call is also the first one that is logged as slow.
            WarningRequestDuration = TimeSpan.FromTicks(1),
        };
        var peers = new PeerOptions { MemberId = 0, ClusterId = 0 };
        var questions = new PeerClient(peers);
        var network = new PeerTransport(peers, SnapshotEncoder.WriteAsync, metrics, NullLogger<PeerTransport>.Instance);
        var storage = await NodeStorage.OpenAsync(
            options, questions, new NullDisk(), HostServices.OfProcess, NullLogger.Instance, CancellationToken.None);
        var clock = new SkippingClock();
        var engine = new NodeEngine(
            options, storage, network, questions, metrics, HostServices.OfProcess with { Clock = clock }, NullLogger.Instance);
        engine.Start();
        await engine.PublishAsync(CancellationToken.None);
        var services = new ServiceCollection()
            .AddLogging(logging => logging.AddNodeLog(options, Stream.Null, TimeProvider.System))
            .AddSingleton<IHostApplicationLifetime, ApplicationLifetime>()
            .AddClientApi(engine)
            .BuildServiceProvider();
        var client = new LocalClient(ClientApi.NewHttp2(
            options,
            metrics,
            static _ => Task.CompletedTask,
            NullLogger.Instance,
            services.GetRequiredService<RpcCatalog>().All,
            services.GetRequiredService<StreamCatalog>().All));
        // JSON comes first, because only one slow call per second is logged.
        await PostAsync(JsonPut, ("/v3/kv/range", """{"key":"a2V5"}"""));
        await CallAsync(client);
        ExpireProposal();
        return FinishAsync();

        Task PostAsync(params (string, string)[] calls)
        {
            var kestrel = new KestrelServerOptions { ApplicationServices = services };
            kestrel.ListenClients(options, tls: null, NullLogger.Instance);
            return LocalHttp.CallAsync(kestrel, usesEpoll, calls);
        }

        // The node does not wait for these calls, which are rare and never needed right after a start.
        async Task SendRareCallsAsync()
        {
            await client.CallAsync(
                "/etcdserverpb.Cluster/MemberUpdate", new MemberUpdateRequest { ID = engine.Context.MemberId, PeerURLs = { Nowhere[0].OriginalString } });
            await AskAsync(engine, network, metrics);
            // An overloaded machine suspends the process again and again, and a call then waits to see if its client has left.
            clock.Skip(TimeSpan.FromSeconds(1));
            if (!engine.Store.IsResuming)
            {
                throw new InvalidOperationException("the engine did not notice the suspension in the warm-up");
            }

            await PostAsync(JsonPut);
        }

        async Task FinishAsync()
        {
            try
            {
                await SendRareCallsAsync();
            }
            finally
            {
                await client.DisposeAsync();
                await services.DisposeAsync();
                await engine.DisposeAsync();
                await network.DisposeAsync();
                questions.Dispose();
            }
        }
    }

    /// <summary>The native runtime allocates megabytes for its first stack trace. That fails near the heap
    /// limit, and then the node can neither log an error nor cancel a timer to shut down.</summary>
    public static void LoadMethodNames()
    {
        if (IsNative)
        {
            GC.KeepAlive(Environment.StackTrace);
        }
    }

    /// <summary>Moves long-lived objects out of the young generations. Otherwise the first collections under load would do it,
    /// which takes seconds on an overloaded machine, and the node sends no heartbeats during that time.</summary>
    public static void PromoteObjects()
    {
        const int YoungGenerations = 2;
        const long TinyHeapBytes = 32 << 20;
        if (IsNative && GC.GetTotalMemory(forceFullCollection: false) < TinyHeapBytes)
        {
            // Also return the memory that the start has used.
            HeapGuard.Shrink();
            return;
        }

        for (var i = 0; i < YoungGenerations; i++)
        {
            GC.Collect(YoungGenerations - 1, GCCollectionMode.Forced, blocking: true);
        }
    }

    /// <summary>The timer for deadlines finds a waiting proposal only once writes are slow.</summary>
    private static void ExpireProposal()
    {
        var proposals = new ProposalTable(HostServices.OfProcess, TimeSpan.Zero);
        proposals.Open(default, out _);
        proposals.ExpireOverdue(static () => EtcdErrors.Timeout);
    }

    /// <summary>Sends the requests of a member to its leader.</summary>
    private static async Task AskAsync(NodeEngine engine, PeerTransport network, NodeMetrics metrics)
    {
        var self = new PeerOptions { MemberId = engine.Context.MemberId, ClusterId = engine.Context.ClusterId };
        var other = self with { MemberId = engine.Context.MemberId + 1 };
        var context = PeerServerContext.Of(engine, network, self, metrics) with
        {
            Members = () => [new Core.Apply.Member(other.MemberId, "", [], [], false)],
        };
        var questions = new QuestionEndpoints(context, new PeerGate(context, NullLogger.Instance));
        using var connection = new HttpClient(new LocalPeer(
            http => questions.ServeAsync(http, PeerCatalog.All.First(request => http.Request.Path == request.Path))));
        using var client = new PeerClient(other, connection);
        var address = new PeerAddress(engine.Context.MemberId, Nowhere);
        var change = MembershipRequestDocument.Of(MembershipRequest.Update(engine.Context.MemberId, [Nowhere[0].OriginalString]));
        var renewed = await client.AskAsync(address, PeerCatalog.RenewLeases, new([1]), CancellationToken.None);
        var changed = await client.AskAsync(address, PeerCatalog.ChangeMembership, change, CancellationToken.None);
        if (renewed.Value is null || changed.Value?.ToResult() is null)
        {
            throw new InvalidOperationException("the engine did not respond to the warm-up");
        }
    }

    private static async Task CallAsync(LocalClient client)
    {
        var key = ByteString.CopyFromUtf8("key");
        var put = new PutRequest { Key = key, Value = key };
        await client.CallAsync("/etcdserverpb.Watch/Watch", new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key } });
        await client.CallAsync("/etcdserverpb.KV/Put", put);
        // The comparison succeeds: that was the second put, after the one in JSON.
        await client.CallAsync("/etcdserverpb.KV/Txn", new TxnRequest
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = 3 } },
            Success = { new RequestOp { RequestPut = put } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        });
        // Enough keys to split the nodes of the store's trees.
        await client.CallAsync("/etcdserverpb.KV/Txn", new TxnRequest
        {
            Success = { Enumerable.Range(0, 128).Select(i => new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFrom((byte)i) } }) },
        });
        // Enough versions of one key to move them from an array to a tree.
        for (var i = 0; i < 32; i++)
        {
            await client.CallAsync("/etcdserverpb.KV/Put", put);
        }

        await client.CallAsync("/etcdserverpb.KV/Range", new RangeRequest { Key = key });
        await client.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 1 });
        await client.CallAsync("/etcdserverpb.KV/Compact", new CompactionRequest { Revision = 2 });
    }

    /// <summary>The system's clock, which can jump as if the process had been suspended.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref _skipped);
    }
}
