using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Watchers on many streams during puts. Each put waits for the events of earlier ones. The results are the events per
/// second, the p50 and p99 of their delay from the start of the put, and the CPU time of each.</summary>
internal sealed class Watching : Experiment
{
    private const int Streams = 100;
    private const int PutConnections = 10;
    private const char Family = 'w';

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly Cluster _cluster;
    private readonly int _keys;
    private readonly int _watchersOfKey;
    private readonly Poller _poller = new();
    private readonly Put[] _puts;
    private readonly byte[] _value = Text.NewValue();
    private readonly PutRequest _request = new();

    private Samples _samples = new();
    private long _end;
    private int _created;
    private int _active;

    /// <param name="watchers">The number of watchers, distributed equally over the keys.</param>
    /// <param name="putsAtOnce">The maximum number of puts with pending events.</param>
    public Watching(Cluster cluster, int watchers, int keys, int putsAtOnce)
    {
        (_cluster, _keys, _watchersOfKey) = (cluster, keys, watchers / keys);
        Connection Connect(int number) =>
            _poller.Connect(cluster.Members[number % cluster.Members.Count].Client);
        for (var i = 0; i < Streams; i++)
        {
            var connection = Connect(i);
            var stream = new Stream(this, watchers / Streams);
            connection.Open(stream, Paths.Watch);
            for (var watcher = 0; watcher < watchers / Streams; watcher++)
            {
                var key = (i * (watchers / Streams) + watcher) % keys;
                var create = new WatchCreateRequest { Key = Text.Key(Family, key) };
                connection.Send(stream, new WatchRequest { CreateRequest = create }, isLast: false);
            }
        }

        _poller.RunUntil(() => _created == watchers, TimeLimit);
        var connections = Enumerable.Range(0, PutConnections).Select(Connect).ToArray();
        _puts = [.. Enumerable.Range(0, putsAtOnce).Select(i => new Put(this, connections[i % PutConnections], i))];
    }

    public override Outcome Run(TimeSpan time)
    {
        var run = Loads.Run.Of(_cluster, samples =>
        {
            _samples = samples;
            _end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
            _active = _puts.Length;
            foreach (var put in _puts)
            {
                put.Begin();
            }

            _poller.RunUntil(() => _active == 0, time + TimeLimit);
        });
        return new Outcome([run.PerSecond, run.P50, run.P99, run.CpuMicroseconds], run);
    }

    public override void Dispose() => _poller.Dispose();

    /// <summary>The number in a value contains the index of its put.</summary>
    private void OnEvent(long number)
    {
        var put = _puts[number % _puts.Length];
        if (put.Number != number)
        {
            throw new InvalidDataException($"there was an extra event for put {number}");
        }

        _samples.Add(put.Begun, Stopwatch.GetTimestamp());
        put.OnDelivered();
    }

    private sealed class Put(Watching watching, Connection connection, int place) : Call
    {
        private int _awaited;

        public long Begun { get; private set; }

        public long Number { get; private set; } = place;

        public void Begin()
        {
            Begun = Stopwatch.GetTimestamp();
            if (Begun >= watching._end)
            {
                watching._active--;
                return;
            }

            Number += watching._puts.Length;
            _awaited = watching._watchersOfKey + 1;
            Text.WriteNumber(watching._value, Number);
            watching._request.Key = Text.Key(Family, Number % watching._keys);
            watching._request.Value = UnsafeByteOperations.UnsafeWrap(watching._value);
            connection.Open(this, Paths.Put);
            connection.Send(this, watching._request, isLast: true);
        }

        public override void OnEnd(int status)
        {
            if (status != 0)
            {
                throw new IOException($"a put failed with gRPC status {status}");
            }

            OnDelivered();
        }

        /// <summary>Called for the response and for each event. After the last one, the next put starts.</summary>
        public void OnDelivered()
        {
            if (--_awaited == 0)
            {
                Begin();
            }
        }

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
        }
    }

    /// <summary>The watchers of one client.</summary>
    private sealed class Stream(Watching watching, int watchers) : Call
    {
        private const int WatchIdField = 2;
        private const int CreatedField = 3;
        private const int EventsField = 11;
        private const int EventKeyValueField = 2;
        private const int ModRevisionField = 3;
        private const int ValueField = 5;

        private readonly long[] _revisions = new long[watchers];

        public override void OnEnd(int status) => throw new IOException($"a watch stream ended with gRPC status {status}");

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
            var watcher = 0L;
            var fields = new Fields(message);
            while (fields.Next())
            {
                switch (fields.Field)
                {
                    case WatchIdField:
                        watcher = fields.Number;
                        break;
                    case CreatedField:
                        watching._created++;
                        break;
                    case EventsField:
                        OnEvent(watcher, fields.Bytes);
                        break;
                }
            }
        }

        private void OnEvent(long watcher, ReadOnlySpan<byte> change)
        {
            var (number, revision) = (-1L, 0L);
            var fields = new Fields(change);
            while (fields.Next())
            {
                if (fields.Field == EventKeyValueField)
                {
                    var pair = new Fields(fields.Bytes);
                    while (pair.Next())
                    {
                        revision = pair.Field == ModRevisionField ? pair.Number : revision;
                        number = pair.Field == ValueField ? Text.ReadNumber(pair.Bytes) : number;
                    }
                }
            }

            if (revision <= _revisions[watcher])
            {
                throw new InvalidDataException($"revision {revision} arrived after {_revisions[watcher]}");
            }

            _revisions[watcher] = revision;
            watching.OnEvent(number);
        }
    }
}
