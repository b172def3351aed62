using Bench.Http2;
using Bench.Loads;
using Bench.Locks;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>The rows of the table in order, with their targets.</summary>
internal static class Catalogue
{
    private const int Keys = 100_000;
    private const int Connections = 100;
    private const int ClientsEach = 10;
    private const int Clients = Connections * ClientsEach;

    public static IReadOnlyList<Row> Rows { get; } =
    [
        Secure("tls-put", "put, 300 clients", [.. Calls("puts/s", null), Cpu("each", 0.33)], cluster => PutBy(cluster, 30, ClientsEach)) with { Pace = Pace.Quick },
        Secure("tls-get", "get, 300 clients", [.. Calls("gets/s", null), Cpu("each", 0.25)], cluster => Get(cluster, isSerializable: false, 30)) with { Pace = Pace.Quick },
        Secure(
            "tls-put-apart", "put, 300 clients with a connection each",
            [.. Calls("puts/s", 3), Cpu("each", 0.3)], cluster => PutBy(cluster, 300, clientsEach: 1, 'q')),
        Secure(
            "tls-get-apart", "get, 300 clients with a connection each",
            [.. Calls("gets/s", 3), Cpu("each", 0.3)],
            cluster => Get(cluster, isSerializable: false, 300, clientsEach: 1)),
        Secure(
            "tls-watch", "1,000 watchers on one key, under puts", [.. Events, Cpu("each", format: "F2")],
            cluster => new Watching(cluster, 1_000, 1, 10)),
        Secure(
            "tls-lock", "one lock, 20 clients like etcd's in Go", Handovers,
            cluster => new Locking(cluster, (connection, lease) => new QueueingClient(connection, lease))),
        Secure(
            "tls-lock-call", "one lock, 20 clients that call Lock", Handovers,
            cluster => new Locking(cluster, (connection, lease) => new CallingClient(connection, lease))),
        Secure("tls-h2load", "one key by h2load, 300 clients", [new("puts/s", "N0"), Cpu("put"), new("gets/s", "N0"), Cpu("get")], cluster => new Repeated(_ => OtherClients.Grpc(cluster))),
        Secure("tls-json", "put as JSON by h2load, 60 clients", [new("puts/s", "N0"), Cpu("each", 0.4)], cluster => new Repeated(_ => OtherClients.Json(cluster))),
        Secure(
            "tls-login", "put by kvctl or etcdctl, with a password",
            [new("CPU ms of the command", "F1", Target.RatioAtMost(1))],
            cluster => new Repeated(_ => OtherClients.Ctl(cluster))),
        Secure("tls-connect", "new connection with a certificate", [Cpu("each", 1.2)], cluster => new Repeated(_ => LightLoads.Connections(cluster)), Login.Certificate),
        Secure("tls-command", "put by kvctl or etcdctl", [new("CPU ms of the command", "F1", Target.RatioAtMost(1.2))], cluster => new Repeated(_ => OtherClients.Ctl(cluster)), Login.Certificate),
        new("tls-steady", "TLS: 200 puts/s from the start, then none", 0, WhileSteady, contender => new Repeated(_ => LightLoads.Steady(contender))) { Pace = Pace.Slow, RunsMax = 1 },
        Fresh("tls-start", "start until ready", OfStart, LightLoads.Start),
        Fresh("tls-burst", "150,000 puts, then a compaction", OfBurst, LightLoads.Burst) with { RunsMax = 1 },
        new("tls-kubernetes", "TLS: Kubernetes' mix, 100 clients", 0, OfSecureMix, SecureMix) { Pace = Pace.Slow },
        new("tls-growth", "TLS: ten times the keys, one node", 0, WithMoreKeys, contender => new Repeated(_ => LightLoads.Growth(contender))) { Pace = Pace.Slow, RunsMax = 1 },
        new("put", "put, 1,000 clients", 1, Calls("puts/s", 5, Target.RatioAtMost(0.5)), PutOnOne),
        new("put-one", "put, one client", 1, DiskBoundPut, PutAlone),
        new("put-three", "put, 1,000 clients, three nodes", 3, Calls("puts/s", 4, p999: Target.RatioAtMost(0.5)), PutOnThree),
        new("get", "get, linearizable, 1,000 clients", 1, Calls("gets/s", 2.5), contender => Get(contender.Shared(1), isSerializable: false)),
        new("get-three", "get, linearizable, 1,000 clients, three nodes", 3, Calls("gets/s", 2.5), contender => Get(contender.Shared(3), isSerializable: false)),
        new("get-large", "get of 8,000 bytes, 100 clients", 1, Calls("gets/s", 5), contender => GetLarge(contender.Shared(1))),
        new("get-serializable", "get, serializable, 1,000 clients", 1, Calls("gets/s", 2), contender => Get(contender.Shared(1), isSerializable: true)),
        new("range-1000", "range of 1,000 keys of 256 bytes, 10 clients", 1, Calls("ranges/s", 2), contender => Range(contender.Shared(1), 'r', 1_000, 256, 10)),
        new("range-10000", "range of 10,000 keys of 1 KiB, 4 clients", 1, Calls("ranges/s", 3.5), contender => Range(contender.Shared(1), 's', 10_000, 1024, 4)),
        new("txn", "compare revision and put, 1,000 clients", 1, Calls("txns/s", 4.5), contender => Txn(contender.Shared(1))),
        new("watch-one-key", "1,000 watchers on one key, under puts", 1, Events, contender => new Watching(contender.Shared(1), 1_000, 1, 10)),
        new("watch-many-keys", "10,000 watchers on 10,000 keys, under puts", 1, Events, contender => new Watching(contender.Shared(1), 10_000, 10_000, 1_000)),
        new("lease", "grant and keep alive, 10,000 leases", 1, Renewals, contender => new Leasing(contender.Shared(1), 10_000, Connections, ClientsEach)),
        new("kubernetes", "Kubernetes' mix, 100 clients, three nodes", 0, Calls("updates/s", 3, Target.RatioAtMost(0.5)), contender => new KubernetesMix(contender.Fresh(3))) { Pace = Pace.Slow },
        new("upkeep", "1,000 puts/s while a million revisions are kept", 0, WithMaintenance, contender => new DuringMaintenance(contender.Fresh(1))) { Pace = Pace.Slow, RunsMax = 3 },
        new("million-keys", "a million keys of 256 bytes, idle", 0, MemoryAndStart, contender => new FilledStore(contender.Fresh(1), 1_000_000, Text.ValueBytes)) { Pace = Pace.Slow, RunsMax = 3 },
        new("large-values", "300,000 keys of 8,000 bytes, idle", 0, MemoryAndStart, contender => new FilledStore(contender.Fresh(1, "--quota-backend-bytes", "8589934592"), 300_000, 8_000)) { Pace = Pace.Slow, RunsMax = 1 },
        new("ten-million", "ten million puts of new keys, 1,000 clients", 0, WhileFilling, contender => new TenMillionPuts(contender.Fresh(1, "--quota-backend-bytes", "17179869184"))) { Pace = Pace.Endless, RunsMax = 1 },
        new("failover", "leader of three killed", 3, [new("ms to the first write", "N0", Target.RatioAtMost(1))], contender => new Failover(contender.Shared(3))),
        new("hung-disk", "disk of the leader of three hangs", 0, Gaps, contender => new HungDisk(contender)) { Pace = Pace.Endless },
        new("first-calls", "first calls of a new node ÷ later ones", 0, OfEachKind, contender => new FirstCalls(contender)),
        new("idle", "a new node without clients", 0, IdleServer, contender => new Idle(contender)) { Pace = Pace.Slow, RunsMax = 2 },
    ];

    private static Measure[] Handovers =>
    [
        new("handovers/s", "N0", Target.RatioAtLeast(2)),
        Cpu("each", 0.5),
    ];

    private static Measure[] OfStart =>
    [
        new("CPU ms of a member", "N0", Target.RatioAtMost(2)),
        new("CPU ms, certificate files", "N0", Target.RatioAtMost(2)),
    ];

    private static Measure[] OfBurst =>
    [
        new("MB memory of a member", "N0", Target.RatioAtMost(1.5)),
        new("MB memory 30 s later", "N0", Target.RatioAtMost(1.2)),
    ];

    private static Measure[] WhileSteady =>
    [
        Cpu("put in first 10 s", 0.5),
        Cpu("put after 30 s", 0.5),
        new("p50, ms", "F2"),
        new("KB written each", "F1"),
        Cpu("idle second", 0.33),
        new("MB memory of a member", "N0", Target.RatioAtMost(1.2)),
        new("MB of that which is private", "N0", Target.RatioAtMost(1.3)),
    ];

    private static Measure[] OfSecureMix =>
    [
        .. Calls("updates/s", null),
        Cpu("each", 0.5),
        new("KB written each", "F1", Target.RatioAtMost(1)),
        new("MB memory of a member", "N0"),
    ];

    private static Measure[] WithMoreKeys =>
    [
        Cpu("page of 20,000 keys"),
        new("× with 200,000", "F2", Target.AtMost(2)),
        Cpu("lease of 2,000 keys"),
        new("× with 20,000", "F2", Target.AtMost(2)),
    ];

    private static Measure[] DiskBoundPut =>
    [
        new("p50, ms", "F3", Target.RatioAtMost(0.6)),
        new("p99, ms", "F3"),
        new("p99.9, ms", "F3"),
        new("p50 ÷ bare write and sync", "F2"),
    ];

    private static Measure[] WithMaintenance =>
    [
        new("quiet p99, ms", "F2"),
        new("÷ p99 during compaction", "F2", Target.AtMost(2)),
        new("÷ p99 during a snapshot", "F2", Target.AtMost(2)),
        new("÷ p99 during defragment", "F2", Target.AtMost(2)),
    ];

    private static Measure[] MemoryAndStart =>
    [
        new("MB memory, at most", "N0"),
        new("MB memory after writing", "N0", Target.RatioAtMost(1)),
        new("MB memory, restarted", "N0", Target.RatioAtMost(1)),
        new("MB on disk", "N0", Target.RatioAtMost(0.7)),
        new("s until ready", "F2", Target.RatioAtMost(0.5)),
    ];

    private static Measure[] WhileFilling =>
    [
        new("puts/s, first million", "N0"),
        new("puts/s, last million", "N0"),
        new("last ÷ first", "F2", Target.AtLeast(0.9)),
    ];

    private static Measure[] Gaps =>
    [
        new("longest renewal gap, ms", "N0", Target.RatioAtMost(1)),
        new("longest write gap, ms", "N0"),
    ];

    private static Measure[] OfEachKind =>
    [
        new("put", "F1", Target.AtMost(3)),
        new("transaction", "F1", Target.AtMost(3)),
        new("watch", "F1", Target.AtMost(3)),
        new("lease", "F1", Target.AtMost(3)),
        new("compaction", "F1", Target.AtMost(3)),
    ];

    private static Measure[] IdleServer =>
    [
        new("s until ready", "F2", Target.AtMost(0.7)),
        new("CPU, % of one", "F2", Target.RatioAtMost(1)),
        new("MB memory", "N0", Target.AtMost(60)),
    ];

    private static Measure[] Events =>
    [
        new("events/s", "N0", Target.RatioAtLeast(3)),
        new("delay p50, ms", "F2"),
        new("delay p99, ms", "F2", Target.RatioAtMost(0.5)),
    ];

    private static Measure[] Renewals =>
    [
        new("grants/s", "N0", Target.RatioAtLeast(3)),
        new("renewals/s", "N0", Target.RatioAtLeast(3)),
        new("renewal p99, ms", "F2"),
    ];

    private static Measure[] Calls(string rate, double? atLeast, Target? p99 = null, Target? p999 = null) =>
    [
        new(rate, "N0", atLeast is { } bound ? Target.RatioAtLeast(bound) : null),
        new("p50, ms", "F2"),
        new("p99, ms", "F2", p99),
        new("p99.9, ms", "F2", p999),
    ];

    private static Measure Cpu(string of, double? share = null, string format = "N0") =>
        new($"CPU µs, {of}", format, share is { } bound ? Target.RatioAtMost(bound) : null);

    /// <summary>A row for the recommended setup: three members with TLS and a login.</summary>
    private static Row Secure(string name, string work, Measure[] measures, Func<Cluster, Experiment> begin, Login login = Login.Password) =>
        new(name, "TLS: " + work, 3, measures, contender => begin(contender.Shared(3, login))) { Login = login, Pace = Pace.Slow };

    private static Row Fresh(string name, string work, Measure[] measures, Func<Contender, double[]> run) =>
        new(name, "TLS: " + work, 0, measures, contender => new Repeated(_ => run(contender)))
        {
            Pace = Pace.Slow,
        };

    private static KubernetesMix SecureMix(Contender contender)
    {
        var cluster = contender.Fresh(3, Login.Password);
        // Only root may compact.
        cluster.Security!.LogIn(cluster.Members, "root");
        return new KubernetesMix(cluster);
    }

    private static UnaryCalls PutOnOne(Contender contender) => PutBy(contender.Shared(1), Connections, ClientsEach);

    private static UnaryCalls PutOnThree(Contender contender) => PutBy(contender.Shared(3), Connections, ClientsEach);

    private static OneClient PutAlone(Contender contender) => new(contender.Shared(1), PutBy(contender.Shared(1), 1, 1, 'o'));

    private static UnaryCalls PutBy(Cluster cluster, int connections, int clientsEach, char family = 'p')
    {
        var puts = new Puts(family, Keys);
        return new UnaryCalls(cluster, connections, clientsEach)
        {
            Requests = puts,
            Verify = calls => puts.Verify(calls.Poller, calls.Connections[0]),
        };
    }

    private static UnaryCalls Get(
        Cluster cluster, bool isSerializable, int connections = Connections, int clientsEach = ClientsEach)
    {
        var gets = new Gets('g', Keys, isSerializable, Clients);
        var calls = new UnaryCalls(cluster, connections, clientsEach) { Requests = gets };
        return Filled(calls, 'g', Keys, Text.ValueBytes);
    }

    private static UnaryCalls GetLarge(Cluster cluster) => Filled(
        new UnaryCalls(cluster, 10, 10) { Requests = new Gets('l', Keys, isSerializable: false, 100) }, 'l', Keys, 8_000);

    private static UnaryCalls Range(Cluster cluster, char family, int keys, int valueBytes, int clients) => Filled(
        new UnaryCalls(cluster, clients, 1) { Requests = new Ranges(family, keys, valueBytes) }, family, keys, valueBytes);

    private static UnaryCalls Txn(Cluster cluster) =>
        new(cluster, Connections, ClientsEach) { Requests = new Txns('t', Clients) };

    private static UnaryCalls Filled(UnaryCalls calls, char family, int keys, int valueBytes)
    {
        KeyFiller.Fill(calls.Poller, calls.Connections[..4], family, keys, valueBytes);
        return calls;
    }
}
