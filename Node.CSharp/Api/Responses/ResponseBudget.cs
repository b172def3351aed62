using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Api.Responses;

/// <summary>Limits the memory of all responses that are being loaded or sent. Small, medium and large ones each have a share and a
/// queue, so that none starves another. A response may also use the share of larger ones while none of them waits. Never wait for a
/// claim while holding another. Thread-safe.</summary>
/// <param name="capacity">Returns the total bytes, which may change.</param>
internal sealed class ResponseBudget(Func<long> capacity, NodeMetrics metrics)
{
    /// <summary>Protobuf cannot encode much more.</summary>
    public const long MessageBytesMax = 2_000_000_000;

    private readonly Lock _gate = new();
    private readonly Share[] _shares = [new(sixteenths: 1, 128 << 10), new(sixteenths: 2, 4 << 20), new(sixteenths: 13, MessageBytesMax)];

    /// <summary>Size of the largest claim. Larger ones are reduced to it.</summary>
    public long ClaimBytesMax => ClaimBytesMaxOf(_shares[^1]);

    /// <returns>Null if the response has to wait.</returns>
    public Claim? TryClaim(long bytes)
    {
        bytes = Math.Min(bytes, ClaimBytesMax);
        lock (_gate)
        {
            var own = IndexFor(bytes);
            return _shares[own].Waiting.Count == 0 ? TryTake(own, bytes) : null;
        }
    }

    /// <summary>Waits until the earlier responses of a similar size have their memory, and there is enough for this one.</summary>
    public async ValueTask<Claim> ClaimAsync(long bytes, CancellationToken token)
    {
        bytes = Math.Min(bytes, ClaimBytesMax);
        var waiter = new LinkedListNode<(long, TaskCompletionSource<Claim> Admitted)>((bytes, Promise.New<Claim>()));
        lock (_gate)
        {
            _shares[IndexFor(bytes)].Waiting.AddLast(waiter);
            Admit();
        }

        using var leaving = token.Register(() =>
        {
            lock (_gate)
            {
                waiter.List?.Remove(waiter);
                waiter.Value.Admitted.TrySetCanceled(token);
                Admit();
            }
        });
        return await waiter.Value.Admitted.Task;
    }

    private long CapacityOf(Share share) => capacity() / 16 * share.Sixteenths;

    private long ClaimBytesMaxOf(Share share) => Math.Min(share.ClaimBytesMax, CapacityOf(share));

    private int IndexFor(long bytes)
    {
        var index = 0;
        while (index < _shares.Length - 1 && bytes > ClaimBytesMaxOf(_shares[index]))
        {
            index++;
        }

        return index;
    }

    private Claim? TryTake(int own, long bytes)
    {
        foreach (var share in _shares.AsSpan(own))
        {
            // An empty share admits any claim, because the capacity may have shrunk while that waited.
            if ((share == _shares[own] || share.Waiting.Count == 0) && (share.Used == 0 || share.Used + bytes <= CapacityOf(share)))
            {
                share.Used += bytes;
                metrics.ResponseBytes.Inc(bytes);
                return new Claim(this, share, bytes);
            }
        }

        return null;
    }

    private void Admit()
    {
        var left = 0;
        for (var i = _shares.Length - 1; i >= 0; i--)
        {
            var waiting = _shares[i].Waiting;
            while (waiting.First?.Value is var (bytes, admitted) && TryTake(i, bytes) is { } claim)
            {
                waiting.RemoveFirst();
                admitted.SetResult(claim);
            }

            left += waiting.Count;
        }

        metrics.ResponsesWaiting.Set(left);
    }

    private void Release(Share share, long bytes)
    {
        lock (_gate)
        {
            share.Used -= bytes;
            metrics.ResponseBytes.Dec(bytes);
            Admit();
        }
    }

    /// <summary>A part of the budget. Disposal returns it.</summary>
    internal sealed class Claim(ResponseBudget budget, Share share, long bytes) : IDisposable
    {
        private long _held = bytes;

        public long Bytes => _held;

        /// <summary>True if other responses wait for this memory.</summary>
        public bool IsContended => share.Waiting.Count > 0;

        public void Dispose() => budget.Release(share, Interlocked.Exchange(ref _held, 0));
    }

    internal sealed class Share(int sixteenths, long claimBytesMax)
    {
        public int Sixteenths => sixteenths;

        public long ClaimBytesMax => claimBytesMax;

        public long Used { get; set; }

        public LinkedList<(long Bytes, TaskCompletionSource<Claim> Admitted)> Waiting { get; } = new();
    }
}
