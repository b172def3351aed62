// A member with a real peer port on loopback and a real transport, but without an engine.
using System.Net;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Peers;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Tests.Peers;

internal sealed class TestMember : IAsyncDisposable
{
    private const ulong TestCluster = 0xc1;

    private readonly int _port = Harness.Ports.FreeOne();

    private WebApplication? _server;

    public TestMember(ulong id, Func<PeerOptions, PeerOptions>? adjust = null)
    {
        var options = new PeerOptions
        {
            MemberId = id,
            ClusterId = TestCluster,
            ReconnectDelayMin = TimeSpan.FromMilliseconds(10),
            ReconnectDelayMax = TimeSpan.FromMilliseconds(50),
            UnreachableReportInterval = TimeSpan.FromMilliseconds(20),
        };
        Options = adjust?.Invoke(options) ?? options;
        Transport = new PeerTransport(Options, Write, Metrics, NullLogger<PeerTransport>.Instance);
        Transport.Start(Handler);

        Task Write(StoreState state, KnownValues? known, ValueReader values, Stream stream, CancellationToken token)
        {
            OmittedValues.Add(known is not null);
            return WriteSnapshot(stream, token);
        }
    }

    public PeerOptions Options { get; }

    public RecordingHandler Handler { get; } = new();

    public NodeMetrics Metrics { get; } = new();

    public PeerTransport Transport { get; }

    public int StreamsOpened { get; private set; }

    /// <summary>Writes the frames of a snapshot.</summary>
    public Func<Stream, CancellationToken, Task> WriteSnapshot { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>For each snapshot that was written, whether it omitted the values that the receiver has.</summary>
    public List<bool> OmittedValues { get; } = [];

    public StoreCapacity Capacity { get; set; } = new(3, 2, Revision: 5, new(2, 0));

    public LogPosition Position { get; set; } = new(7, 2, IsBusy: false, new ReceivedPart(5, [0, 255], 1_024));

    public Func<ulong, bool> IsRemoved { get; set; } = _ => false;

    public Func<long[], long[]?> RenewLeases { get; set; } = _ => null;

    public Func<long, LeaseTime?> LeaseTimeToLive { get; set; } = _ => null;

    /// <summary>Handles membership changes; returns null if the member is not the leader.</summary>
    public Func<MembershipRequest, MembershipResult?> ChangeMembership { get; set; } = _ => null;

    public Func<MembershipRequest, MembershipResult?> ClaimChange { get; set; } = _ => null;

    public IReadOnlyList<Member> Members { get; set; } =
        [.. new ulong[] { 1, 2, 3 }.Select(id => new Member(id, $"m{id}", [], [], false))];

    public Action<KestrelServerLimits> AdjustLimits { get; set; } = _ => { };

    /// <summary>Runs before the endpoints of the peer port.</summary>
    public Func<HttpContext, RequestDelegate, Task> Intercept { get; set; } = (http, next) => next(http);

    public Uri Url => new($"http://127.0.0.1:{_port}");

    public PeerAddress Address => new(Options.MemberId, [Url]);

    /// <summary>Returns a client with time limits that a busy machine does not reach.</summary>
    public static PeerClient Client(ulong id = 1, ulong cluster = TestCluster, HttpClient? shared = null) =>
        new(
            new PeerOptions { MemberId = id, ClusterId = cluster, WriteTimeout = Eventually.TimeLimit },
            shared);

    /// <summary>Returns a loopback URL on which nothing listens.</summary>
    public static Uri DeadUrl() => new($"http://127.0.0.1:{Harness.Ports.FreeOne()}");

    public static async Task<TestMember> StartAsync(ulong id, Func<PeerOptions, PeerOptions>? adjust = null)
    {
        var member = new TestMember(id, adjust);
        await member.ServeAsync();
        return member;
    }

    /// <summary>Opens the peer port, which is the same each time.</summary>
    public async Task ServeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        // Without a timeout, the test detects connections that do not end when the port closes.
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            AdjustLimits(kestrel.Limits);
            kestrel.Listen(IPAddress.Loopback, _port, listen => listen.Protocols = HttpProtocols.Http1);
        });
        _server = builder.Build();
        _server.Use(Intercept);
        PeerEndpoints.Map(_server, Context());
        await _server.StartAsync();
    }

    /// <summary>Notifies the peer port that the node is about to stop.</summary>
    public void BeginStopping() => _server!.Lifetime.StopApplication();

    public async Task StopServingAsync()
    {
        if (_server is { } server)
        {
            _server = null;
            await server.StopAsync();
            await server.DisposeAsync();
        }
    }

    public async Task<string> ExportMetricsAsync()
    {
        using var text = new MemoryStream();
        await Metrics.ExportAsync(text, CancellationToken.None);
        return Encoding.UTF8.GetString(text.ToArray());
    }

    public async ValueTask DisposeAsync()
    {
        await Transport.DisposeAsync();
        await StopServingAsync();
    }

    /// <summary>Creates a message from this member.</summary>
    public Message MessageTo(ulong target, ulong number, int payloadBytes = 0) => payloadBytes == 0
        ? new Message(Options.MemberId, target, 1, MessageBody.NewHeartbeat(number, 0))
        : new Message(Options.MemberId, target, 1, MessageBody.NewAppend(
            number, 1, [new Entry(number + 1, 1, EntryKind.Normal, new byte[payloadBytes])], number));

    /// <summary>Returns the number of a message from <see cref="MessageTo"/>.</summary>
    public static ulong NumberOf(Message message) => message.Body switch
    {
        MessageBody.Heartbeat heartbeat => heartbeat.Commit,
        MessageBody.Append append => append.Commit,
        _ => throw new InvalidOperationException("not a message of this test"),
    };

    private PeerServerContext Context() => new()
    {
        Options = Options,
        Handler = Handler,
        ReceiveSnapshot = Handler.ReceivedSnapshotAsync,
        IsRemoved = id => IsRemoved(id),
        Members = () => Members,
        Version = () => new VersionReport("3.6.0", "3.6.0", "3.6.0", "0.1.0"),
        ReadState = _ => ValueTask.FromResult(Handler.State),
        Handle = async (request, query, _) => query switch
        {
            HashQuery hash => new EtcdHashAnswer(null, 7, -1, hash.Revision),
            LeaseRenewalRequest renewal => RenewLeases(renewal.Ids) is { } ttls ? new LeaseRenewalResponse(ttls) : null,
            LeaseQuery lease => LeaseTimeToLive(lease.Id),
            MembershipRequestDocument change => await MembershipResultDocument.OfAsync(
                () => Task.FromResult((request == PeerCatalog.ClaimChange ? ClaimChange : ChangeMembership)(change.ToRequest()))),
            _ when request == PeerCatalog.Capacity => Capacity,
            _ when request == PeerCatalog.Position => Position,
            _ when request == PeerCatalog.Roster => Handler.Roster.Text,
            _ => (object?)null,
        },
        PeerHeard = Transport.PeerHeard,
        PeerSeen = (id, urls) =>
        {
            StreamsOpened++;
            Transport.PeerSeen(id, urls);
        },
        ToEtcd = id => Transport.ToEtcd(id),
        Metrics = Metrics,
    };
}
