using Kv.Node.Api.Changes;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Responses;
using Kv.Node.Api.Secrets;
using Kv.Node.Api.Watch;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Simulation.Cluster;

/// <summary>The client services of a running node, called directly instead of through sockets.</summary>
internal sealed class NodeServices
{
    public NodeServices(SimMember member, SimProcess process, NodeEngine engine, NodeOptions options, HostServices host, SwarmOptions swarm)
    {
        (Member, Process, Engine) = (member, process, engine);
        Headers = new ResponseHeaders(engine.Store, engine.Context, engine.Leadership);
        var loader = Loader = ResponseLoader.Of(engine.Context, engine.Store, host.Clock);
        Kv = new KvCalls(engine.Store, engine.Context, Headers, loader, options);
        Changes = new ChangeCalls(
            engine.Store, engine.Context, engine.Releases, Headers, loader, engine.RevisionTimes);
        Secrets = new SecretCalls(engine.Store, engine.Secrets, Headers, loader);
        Leases = new LeaseCalls(engine.Store, engine.Leases, Headers);
        WatchSettings = WatchSettings.Of(options) with
        {
            PendingRowsMax = swarm.WatchRowsPending,
            SliceRows = swarm.WatchRowsRead,
            // In runs with small slices, the hub's own loop does most of the routing, and can fall behind.
            DirectWatchersMax = swarm.WatchRowsRead - 1,
        };
        Hub = new WatchHub(() => engine.Store.State, WatchSettings, loader, host, engine.Context.Metrics, engine.Context.OnFault);
        engine.Applier.Published += batch => Hub.Publish(batch.After);
        Hub.Start();
    }

    public SimMember Member { get; }

    public SimProcess Process { get; }

    public NodeEngine Engine { get; }

    public ResponseHeaders Headers { get; }

    public ResponseLoader Loader { get; }

    public KvCalls Kv { get; }

    public ChangeCalls Changes { get; }

    public SecretCalls Secrets { get; }

    public LeaseCalls Leases { get; }

    public WatchSettings WatchSettings { get; }

    public WatchHub Hub { get; }
}
