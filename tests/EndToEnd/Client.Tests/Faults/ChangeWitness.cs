using System.Collections.Concurrent;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using RawClient = Harness.Client;

namespace Kv.Client.Tests.Faults;

/// <summary>Observes changes that give all keys of a prefix the same value. It reads from every member,
/// watches the prefix, and holds a lock.</summary>
internal sealed class ChangeWitness : IAsyncDisposable
{
    public const string Prefix = "big/";

    private const int LockSeconds = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly ByteString Start = ByteString.CopyFromUtf8(Prefix);
    private static readonly ByteString End = ByteString.CopyFromUtf8("big0");

    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<long> _watched = new();
    private readonly RawClient[] _members;
    private readonly int _keys;
    private Task[] _loops = [];
    private ByteString _lockKey = ByteString.Empty;
    private long _lease;
    private int _failedReads;

    private ChangeWitness(TestCluster cluster, int keys) =>
        (_members, _keys) = (Array.ConvertAll(cluster.Nodes, node => new RawClient(node.ClientUrl)), keys);

    public int FailedReads => _failedReads;

    public static async Task<ChangeWitness> StartAsync(TestCluster cluster, int keys)
    {
        var witness = new ChangeWitness(cluster, keys);
        var first = witness._members[0];
        witness._lease = (await first.Lease.LeaseGrantAsync(new() { TTL = LockSeconds })).ID;
        var name = ByteString.CopyFromUtf8("lock");
        witness._lockKey = (await first.Locks.LockAsync(new() { Name = name, Lease = witness._lease })).Key;
        witness._loops =
        [
            witness.RepeatAsync(witness._members, witness.WatchAsync),
            witness.RepeatAsync(witness._members, witness.RenewAsync),
            .. witness._members.Select(member => witness.RepeatAsync([member], witness.ReadAsync)),
        ];
        return witness;
    }

    /// <summary>Checks that exactly these revisions changed the prefix, and that the lock is held.</summary>
    public async Task RequireAsync(List<long> revisions)
    {
        await Eventually.Holds(
            () => _watched.LastOrDefault() >= revisions[^1] || _loops.Any(loop => loop.IsCompleted),
            "the watcher has seen the last change");
        Assert.Equal(1, (await _members[0].Kv.RangeAsync(new() { Key = _lockKey })).Count);
        await _stopping.CancelAsync();
        await Task.WhenAll(_loops);
        Assert.Equal(revisions, _watched);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(_members, member => member.Dispose());
        _stopping.Dispose();
    }

    /// <summary>Repeats a step until the end, with the next member after each failure.</summary>
    private Task RepeatAsync(RawClient[] members, Func<RawClient, Task> step) => Task.Run(async () =>
    {
        var failures = 0;
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await step(members[failures % members.Length]);
            }
            catch (RpcException)
            {
                failures++;
            }

            await Task.Delay(Interval);
        }
    });

    private async Task ReadAsync(RawClient member)
    {
        var last = ByteString.CopyFromUtf8(ChangeClient.KeyOf(Prefix, _keys - 1));
        var request = new TxnRequest();
        var first = new RangeRequest { Key = Start, RangeEnd = End, Limit = 1 };
        request.Success.Add(new RequestOp { RequestRange = first });
        request.Success.Add(new RequestOp { RequestRange = new() { Key = last } });
        try
        {
            var reads = (await member.Kv.TxnAsync(request, cancellationToken: _stopping.Token)).Responses;
            var (all, final) = (reads[0].ResponseRange, reads[1].ResponseRange);
            Assert.Contains(all.Count, new long[] { 0, _keys });
            Assert.Equal(all.Kvs.SingleOrDefault()?.Value, final.Kvs.SingleOrDefault()?.Value);
        }
        catch (RpcException) when (!_stopping.IsCancellationRequested)
        {
            Interlocked.Increment(ref _failedReads);
        }
    }

    private async Task WatchAsync(RawClient member)
    {
        using var call = member.Watch.Watch(cancellationToken: _stopping.Token);
        var create = new WatchCreateRequest { Key = Start, RangeEnd = End };
        create.StartRevision = _watched.LastOrDefault() + 1;
        await call.RequestStream.WriteAsync(new() { CreateRequest = create });
        while (await call.ResponseStream.MoveNext())
        {
            var response = call.ResponseStream.Current;
            Assert.False(response.Canceled, response.CancelReason);
            foreach (var (revision, count) in response.Events.CountBy(one => one.Kv.ModRevision))
            {
                Assert.Equal(_keys, count);
                _watched.Enqueue(revision);
            }
        }
    }

    private async Task RenewAsync(RawClient member)
    {
        using var call = member.Lease.LeaseKeepAlive(deadline: DateTime.UtcNow.AddSeconds(LockSeconds / 3.0));
        await call.RequestStream.WriteAsync(new() { ID = _lease });
        if (await call.ResponseStream.MoveNext())
        {
            Assert.Equal(LockSeconds, call.ResponseStream.Current.TTL);
        }
    }
}
