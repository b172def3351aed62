using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Leases;

/// <summary>Groups lease renewals. The first is sent immediately; those that arrive while it runs form the next batch.
/// A leader then needs one quorum check, and a follower one request, for any number of leases. Thread-safe.</summary>
/// <param name="renew">Returns the granted seconds of each lease, 0 if the lease does not exist.</param>
/// <param name="leasesMax">Returns the maximum size of a batch.</param>
internal sealed class RenewalBatches(IThreads threads, Func<long[], Task<long[]>> renew, Func<int> leasesMax)
{
    /// <summary>Maximum number of waiting renewals. Further callers receive "too many requests".</summary>
    private const int WaitingMax = 100_000;

    private readonly Lock _lock = new();
    private readonly Queue<(long Id, TaskCompletionSource<long> Done)> _waiting = new();
    private bool _isRunning;

    /// <summary>Renews one lease, immediately or with the next batch.</summary>
    /// <exception cref="EtcdException">The error of <paramref name="renew"/>, or too many renewals are waiting.</exception>
    public Task<long> RenewAsync(long id)
    {
        lock (_lock)
        {
            if (_isRunning)
            {
                if (_waiting.Count >= WaitingMax)
                {
                    throw EtcdErrors.TooManyRequests;
                }

                var done = Promise.New<long>();
                _waiting.Enqueue((id, done));
                return done.Task;
            }

            _isRunning = true;
        }

        return BeginAsync(id);
    }

    private async Task<long> BeginAsync(long id)
    {
        try
        {
            return (await renew([id]))[0];
        }
        finally
        {
            if (Take() is { Count: > 0 } batch)
            {
                _ = threads.Run(() => RunAsync(batch));
            }
        }
    }

    /// <summary>Never throws. Errors are returned to the callers in the batch.</summary>
    private async Task RunAsync(List<(long Id, TaskCompletionSource<long> Done)> batch)
    {
        for (; batch.Count > 0; batch = Take())
        {
            try
            {
                var granted = await renew([.. batch.Select(renewal => renewal.Id)]);
                for (var i = 0; i < batch.Count; i++)
                {
                    batch[i].Done.SetResult(granted[i]);
                }
            }
            catch (Exception error)
            {
                foreach (var (_, done) in batch)
                {
                    done.TrySetException(error);
                }
            }
        }
    }

    private List<(long Id, TaskCompletionSource<long> Done)> Take()
    {
        lock (_lock)
        {
            var countMax = leasesMax();
            var batch = new List<(long, TaskCompletionSource<long>)>(Math.Min(_waiting.Count, countMax));
            while (batch.Count < countMax && _waiting.TryDequeue(out var renewal))
            {
                batch.Add(renewal);
            }

            _isRunning = batch.Count > 0;
            return batch;
        }
    }
}
