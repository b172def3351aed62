using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Locks;
using Bench.Servers;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Clients that compete for one lock, and release it as soon as they have it. Each has its own
/// connection and lease. The results are the handovers per second, and the CPU time of each.</summary>
internal sealed class Locking : Experiment
{
    private const int Clients = 20;
    private const int LeaseSeconds = 3_600;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly Cluster _cluster;
    private readonly Poller _poller = new();
    private readonly LockClient[] _clients;

    /// <summary>The revisions at which each holder got and released the lock.</summary>
    private readonly List<(long Locked, long Released)> _tenures = [];

    private Samples _samples = new();
    private long _end;
    private int _active;

    /// <param name="newClient">Creates a client with a connection and a lease.</param>
    public Locking(Cluster cluster, Func<Connection, long, LockClient> newClient)
    {
        _cluster = cluster;
        _clients = [.. Enumerable.Range(0, Clients).Select(i =>
        {
            var connection = _poller.Connect(cluster.Members[i % cluster.Members.Count].Client);
            var grant = new LeaseGrantRequest { TTL = LeaseSeconds };
            return newClient(
                connection,
                BlockingCall.Ask(_poller, connection, Paths.LeaseGrant, grant, LeaseGrantResponse.Parser).ID);
        })];
    }

    public override Outcome Run(TimeSpan time)
    {
        _tenures.Clear();
        var run = Loads.Run.Of(_cluster, samples =>
        {
            _samples = samples;
            _end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
            _active = _clients.Length;
            Array.ForEach(_clients, Compete);
            _poller.RunUntil(() => _active == 0, time + TimeLimit);
        });
        VerifyExclusion();
        return new Outcome([run.PerSecond, run.CpuMicroseconds], run);
    }

    public override void Dispose() => _poller.Dispose();

    private void Compete(LockClient client)
    {
        var begun = Stopwatch.GetTimestamp();
        if (begun >= _end)
        {
            _active--;
            return;
        }

        client.Lock(locked =>
        {
            _samples.Add(begun, Stopwatch.GetTimestamp());
            client.Unlock(released =>
            {
                _tenures.Add((locked, released));
                Compete(client);
            });
        });
    }

    /// <summary>Checks that no client got the lock before the previous holder had released it.</summary>
    private void VerifyExclusion()
    {
        _tenures.Sort();
        foreach (var (previous, next) in _tenures.Zip(_tenures.Skip(1)))
        {
            if (next.Locked < previous.Released)
            {
                throw new InvalidDataException($"two clients held the lock at revision {next.Locked}");
            }
        }
    }
}
