using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Grants leases, keeps all of them alive on open streams for a while, and revokes them. The results are grants per
/// second, renewals per second, and the p99 of a renewal.</summary>
internal sealed class Leasing(Cluster cluster, int leases, int connections, int streamsEach) : Experiment
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly Poller _poller = new();
    private Connection[]? _connections;

    public override Outcome Run(TimeSpan time)
    {
        _connections ??= [.. Enumerable.Range(0, connections).Select(_ => _poller.Connect(cluster.Members[0].Client))];
        var grants = new Grants();
        var granting = Loads.Run.Of(cluster, samples =>
            new ClosedLoop(_poller, _connections, streamsEach, grants).Run(samples, TimeLimit, leases));
        var holders = Enumerable.Range(0, connections * streamsEach)
            .Select(i => new Holder(_connections[i % connections], grants.Ids.Where((_, n) => n % (connections * streamsEach) == i).ToArray()))
            .ToArray();
        var renewing = Loads.Run.Of(cluster, samples =>
        {
            Array.ForEach(holders, holder => holder.Begin(samples, time));
            _poller.RunUntil(() => holders.All(holder => holder.HasEnded), time + TimeLimit);
        });
        new ClosedLoop(_poller, _connections, streamsEach, new Revokes(grants.Ids)).Run(new Samples(), TimeLimit, leases);
        return new Outcome([granting.PerSecond, renewing.PerSecond, renewing.P99], renewing);
    }

    public override void Dispose() => _poller.Dispose();

    private sealed class Grants() : Requests(Paths.LeaseGrant)
    {
        private readonly LeaseGrantRequest _request = new() { TTL = 600 };

        public List<long> Ids { get; } = [];

        public override IMessage Next(int client) => _request;

        public override void Check(int client, ReadOnlySpan<byte> answer)
        {
            var lease = LeaseGrantResponse.Parser.ParseFrom(answer);
            Demand(lease.ID != 0 && lease.TTL == _request.TTL, "a lease without an id or with a different time to live");
            Ids.Add(lease.ID);
        }
    }

    private sealed class Revokes(List<long> ids) : Requests(Paths.LeaseRevoke)
    {
        private int _next;

        public override IMessage Next(int client) => new LeaseRevokeRequest { ID = ids[_next++] };

        public override void Check(int client, ReadOnlySpan<byte> answer)
        {
        }
    }

    /// <summary>A client that renews its leases in turn on one stream.</summary>
    private sealed class Holder(Connection connection, long[] leases) : Call
    {
        private readonly LeaseKeepAliveRequest _request = new();
        private Samples _samples = new();
        private long _begun;
        private long _end;
        private int _renewed;
        private bool _isLast;

        public bool HasEnded { get; private set; }

        public void Begin(Samples samples, TimeSpan time)
        {
            _samples = samples;
            _end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
            connection.Open(this, Paths.LeaseKeepAlive);
            Renew(isLast: false);
        }

        public override void OnEnd(int status) => HasEnded = status == 0
            ? true
            : throw new IOException($"a keep-alive stream ended with gRPC status {status}");

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
            var answer = LeaseKeepAliveResponse.Parser.ParseFrom(message);
            if (answer.ID != _request.ID || answer.TTL <= 0)
            {
                throw new InvalidDataException($"lease {_request.ID} was not renewed");
            }

            var now = Stopwatch.GetTimestamp();
            _samples.Add(_begun, now);
            if (!_isLast)
            {
                Renew(isLast: now >= _end);
            }
        }

        private void Renew(bool isLast)
        {
            _isLast = isLast;
            _request.ID = leases[_renewed++ % leases.Length];
            _begun = Stopwatch.GetTimestamp();
            connection.Send(this, _request, isLast);
        }
    }
}
