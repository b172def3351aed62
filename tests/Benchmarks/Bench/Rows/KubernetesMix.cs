using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>The requests of Kubernetes' API servers: guarded updates of 2 to 20 KB, a watch with previous values on each member,
/// paged lists, and compactions. Their proportions are fixed, and an update ends when all watchers have it. The results are the
/// updates per second, their p50, p99 and p99.9, the CPU time and kilobytes written for each, and the memory of a member.</summary>
internal sealed class KubernetesMix : Experiment
{
    private const char Family = 'k';
    private const int Objects = 10_000;
    private const int Clients = 100;
    private const int PageKeys = 500;
    private const int ListKeys = 2_000;
    private const int UpdatesPerList = 2_000;
    private const int UpdatesPerCompaction = 10_000;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private readonly Cluster _cluster;
    private readonly Poller _poller = new();
    private readonly Client[] _clients;
    private readonly long[] _revisions = new long[Objects];
    private readonly (long Bytes, long Updates) _whenWarm;
    private Samples _samples = new();
    private long _end;
    private long _updates;
    private long _compacted;
    private int _watching;
    private int _active;

    public KubernetesMix(Cluster cluster)
    {
        _cluster = cluster;
        foreach (var member in cluster.Members)
        {
            var (connection, watcher) = (_poller.Connect(member.Client), new Watcher(this));
            var create = new WatchCreateRequest { Key = Text.Key(Family, 0), RangeEnd = Text.End(Family), PrevKv = true };
            connection.Open(watcher, Paths.Watch);
            connection.Send(watcher, new WatchRequest { CreateRequest = create }, isLast: false);
        }

        _poller.RunUntil(() => _watching == cluster.Members.Count, TimeLimit);
        _clients = [.. Enumerable.Range(0, Clients).Select(i => new Client(this, _poller.Connect(cluster.Members[i % cluster.Members.Count].Client), i))];
        // Creates the objects and warms the servers up.
        for (var i = 0; i < 4 || _revisions.Contains(0); i++)
        {
            Run(TimeSpan.FromSeconds(3));
        }

        _whenWarm = (cluster.WrittenBytes, _updates);
    }

    public override Outcome Run(TimeSpan time)
    {
        var run = Loads.Run.Of(_cluster, samples =>
        {
            (_samples, _active) = (samples, Clients);
            _end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
            Array.ForEach(_clients, client => client.Update());
            _poller.RunUntil(() => _active == 0, time + TimeLimit);
        });
        // Snapshots are rare, so count the bytes of all runs so far.
        var written = (_cluster.WrittenBytes - _whenWarm.Bytes) / 1e3 / (_updates - _whenWarm.Updates);
        return new Outcome([run.PerSecond, run.P50, run.P99, run.P999, run.CpuMicroseconds, written, _cluster.MegabytesEach], run);
    }

    public override void Dispose()
    {
        _poller.Dispose();
        _cluster.Dispose();
    }

    private static int SizeOf(int number) => 2_000 + (number * 7_919 % 18_001);

    /// <summary>Returns the first field with this number; an empty one if there is none.</summary>
    private static Fields Find(ReadOnlySpan<byte> message, int field)
    {
        for (var fields = new Fields(message); fields.Next();)
        {
            if (fields.Field == field)
            {
                return fields;
            }
        }

        return default;
    }

    /// <summary>Checks the size of an object, and returns its number.</summary>
    private static int NumberOf(ReadOnlySpan<byte> pair)
    {
        var number = int.Parse(Find(pair, KeyValue.KeyFieldNumber).Bytes[1..]);
        return Find(pair, KeyValue.ValueFieldNumber).Bytes.Length == SizeOf(number) ? number : throw new InvalidDataException($"object {number} is incomplete");
    }

    /// <summary>Updates its share of the objects in turn. After some updates, it lists or compacts.</summary>
    private sealed class Client(KubernetesMix mix, Connection connection, int place) : Call
    {
        private int _object = place;
        private string _path = "";
        private int _awaited;
        private long _begun;
        private int _listed;

        /// <summary>A compaction must keep this revision for the client's list or events.</summary>
        private long _revision;

        public void Update()
        {
            _begun = Stopwatch.GetTimestamp();
            if (_begun >= mix._end)
            {
                mix._active--;
                return;
            }

            (_object, _awaited) = ((_object + Clients) % Objects, mix._watching + 1);
            var (key, value) = (Text.Key(Family, _object), UnsafeByteOperations.UnsafeWrap(Text.NoiseOf(_begun, SizeOf(_object))));
            Send(Paths.Txn, new TxnRequest
            {
                Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = mix._revisions[_object] } },
                Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = value } } },
                Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
            });
        }

        /// <summary>Called for the response to an update and for each of its events.</summary>
        public void OnDelivered()
        {
            if (--_awaited > 0)
            {
                return;
            }

            mix._samples.Add(_begun, Stopwatch.GetTimestamp());
            _revision = mix._revisions[_object];
            if (++mix._updates % UpdatesPerList == 0)
            {
                _listed = (int)(mix._updates / UpdatesPerList * ListKeys % Objects);
                ListPage();
            }
            else if (mix._updates % UpdatesPerCompaction == 1 && mix._clients.Min(client => client._revision) is var oldest && oldest > mix._compacted)
            {
                Send(Paths.Compact, new CompactionRequest { Revision = mix._compacted = oldest });
            }
            else
            {
                Update();
            }
        }

        public override void OnEnd(int status)
        {
            if (status != 0)
            {
                throw new IOException($"{_path} failed with gRPC status {status}");
            }

            Action next = _path == Paths.Txn ? OnDelivered : _listed % ListKeys > 0 ? ListPage : Update;
            next();
        }

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
            if (_path == Paths.Txn)
            {
                var response = TxnResponse.Parser.ParseFrom(message);
                mix._revisions[_object] = response.Succeeded ? response.Header.Revision : throw new InvalidDataException("an update failed");
                return;
            }

            for (var fields = new Fields(message); fields.Next();)
            {
                if (fields.Field == RangeResponse.KvsFieldNumber)
                {
                    NumberOf(fields.Bytes);
                }
            }
        }

        private void ListPage()
        {
            var end = Text.Key(Family, (_listed / ListKeys + 1) * ListKeys);
            Send(Paths.Range, new RangeRequest { Key = Text.Key(Family, _listed), RangeEnd = end, Limit = PageKeys, Revision = _revision });
            _listed += PageKeys;
        }

        private void Send(string path, IMessage request)
        {
            _path = path;
            connection.Open(this, path);
            connection.Send(this, request, isLast: true);
        }
    }

    private sealed class Watcher(KubernetesMix mix) : Call
    {
        public override void OnEnd(int status) => throw new IOException($"a watch stream ended with gRPC status {status}");

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
            for (var fields = new Fields(message); fields.Next();)
            {
                mix._watching += fields.Field == WatchResponse.CreatedFieldNumber ? 1 : 0;
                if (fields.Field == WatchResponse.EventsFieldNumber)
                {
                    var pair = Find(fields.Bytes, Event.KvFieldNumber).Bytes;
                    var previous = Find(fields.Bytes, Event.PrevKvFieldNumber).Bytes;
                    if (Find(pair, KeyValue.VersionFieldNumber).Number > 1 && (previous.IsEmpty || NumberOf(previous) != NumberOf(pair)))
                    {
                        throw new InvalidDataException("an event lacks its previous value");
                    }

                    mix._clients[NumberOf(pair) % Clients].OnDelivered();
                }
            }
        }
    }
}
