namespace Kv.ClientSimulation;

internal enum Fault
{
    Crash,
    Freeze,
    Stale,
    Isolate,
    FillDisk,
    CloseConnections,
    ChangeLeader,
    Compact,
    Restore,
    ExpireLogins,
    RemoveClaim,
    PauseClient,
    PartitionClient,

    /// <summary>The responses to a client become slow, and then stop.</summary>
    FadeClient,
    WithholdTicket,
}

/// <summary>Injects the faults of members, clusters and clients. <see cref="Wire"/> adds those of single
/// messages.</summary>
internal sealed class FaultInjector(World world)
{
    private readonly Restores _restores = new(world);

    private Chance Chance => world.Chance;

    private EventLoop Loop => world.Loop;

    public void Start()
    {
        var (faults, end) = (world.Setup.Faults, world.Setup.FaultTime);
        for (var time = Gap(); faults.Length > 0 && time < end; time += Gap())
        {
            Loop.After(time, () => Inject(Chance.Pick(faults)));
        }

        Loop.After(end, Heal);

        TimeSpan Gap() => Chance.Milliseconds(10, 2_500);
    }

    private void Inject(Fault fault)
    {
        var (server, client) = (Chance.Pick(world.Servers), Chance.Pick(world.Clients));
        var (cluster, time) = (server.Cluster, Chance.Milliseconds(100, Chance.Pick([2_000, 9_000])));
        Loop.Trace?.Invoke($"fault {fault} for {time.TotalSeconds} s ({server.Address}, {client.Name})");
        Action inject = fault switch
        {
            Fault.Crash => () => Harm(server, Health.Down, time),
            Fault.Freeze => () => Harm(server, Health.Frozen, time),
            Fault.Stale => () => Harm(server, Health.Stale, time),
            Fault.Isolate => () => Harm(server, Health.Isolated, time),
            Fault.FillDisk => () => Harm(server, Health.DiskFull, time),
            Fault.CloseConnections => server.CloseConnections,
            Fault.ChangeLeader => () => ChangeLeader(cluster, time / 3),
            Fault.Compact => () => Compact(cluster.Store),
            Fault.Restore => _restores.BackUpOrRestore,
            Fault.ExpireLogins => cluster.ExpireLogins,
            Fault.RemoveClaim => () => RemoveClaim(cluster),
            Fault.PauseClient => () => client.Runtime.Pause(time),
            Fault.PartitionClient => () => client.Wire.PartitionedUntil = Loop.Now + time,
            Fault.FadeClient => () => Fade(client.Wire),
            _ => () => client.LacksTicketUntil = Loop.Now + time,
        };
        inject();
    }

    private void Harm(Server server, Health health, TimeSpan time)
    {
        server.Become(health);
        Loop.After(time, () =>
        {
            if (world.HasFaults && server.Health == health)
            {
                server.Become(Health.Healthy);
            }
        });
    }

    private void ChangeLeader(Cluster cluster, TimeSpan time)
    {
        cluster.LoseLeader();
        Loop.After(time, cluster.ElectLeader);
    }

    private void Compact(Store store) =>
        store.Compacted = Math.Max(store.Compacted, store.Revision - Chance.Pick([0, 1, 5]));

    private void Fade(Wire wire)
    {
        wire.ResponseLag = Chance.Milliseconds(200, 900);
        Loop.After(Chance.Milliseconds(1_000, 4_000), () =>
        {
            wire.ResponseLag = TimeSpan.Zero;
            wire.PartitionedUntil = Loop.Now + TimeSpan.FromSeconds(6);
        });
    }

    /// <summary>Deletes the key of a holder or waiter, or revokes its lease, as an operator does.</summary>
    private void RemoveClaim(Cluster cluster)
    {
        var name = world.Tasks is null
            ? Chance.Pick([World.Lock, World.Election])
            : TaskKeys.Root + TaskScenario.Name;
        var queue = cluster.Store.Read(KeyRange.Below(name));
        queue.RemoveAll(one => world.Tasks is not null && one.Lease == 0);
        if (queue.Count == 0)
        {
            return;
        }

        var row = Chance.Pick(queue);
        Loop.Trace?.Invoke($"an operator removes {row.Key.Text()}");
        world.Holders.NoteRemoval(row);
        world.Tasks?.Ledger.Removed.Add(row.Lease);
        if (Chance.Percent(50))
        {
            cluster.Leases.Revoke(row.Lease);
            return;
        }

        cluster.Store.Delete(row.Key);
        cluster.Commit();
    }

    /// <summary>One member of a larger cluster may fail for good, so that progress needs a
    /// failover.</summary>
    private void Heal()
    {
        Loop.Trace?.Invoke("the faults end");
        foreach (var server in world.Servers)
        {
            if (server.Cluster != world.Newest)
            {
                server.MoveTo(world.Newest);
            }

            server.Become(Health.Healthy);
        }

        if (world.Servers.Length >= 3 && Chance.Percent(50))
        {
            // The load balancer avoids only members that refuse connections.
            var health = world.Setup.HasBalancer
                ? Health.Down
                : Chance.Pick([Health.Down, Health.Frozen, Health.Isolated]);
            // If the member fails shortly before the last calls, those calls have to notice that themselves.
            var delay = Chance.Pick([TimeSpan.Zero, world.CalmTime - Loop.Now - TimeSpan.FromSeconds(2)]);
            Loop.After(delay, () => Chance.Pick(world.Servers).Become(health));
        }
    }
}
