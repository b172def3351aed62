using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Prometheus;

namespace Kv.Node.Api.Budgets;

/// <summary>Limits the memory of many messages together. Small, medium and large claims each have a share and
/// a queue, so that none starves another. A claim may also use the share of larger ones while none of them
/// waits. Avoid waiting for a claim while holding another. Thread-safe.</summary>
/// <remarks>A claim that fits overtakes the first one in its queue as long as older claims block that one
/// anyway. So the first one waits for at most two generations of claims.</remarks>
/// <param name="capacity">Returns the total bytes, which may change.</param>
/// <param name="shares">In ascending order of their claims.</param>
/// <param name="timeout">Returns the error after a wait of <see cref="WaitMax"/>.</param>
internal class MemoryBudget(
    Func<long> capacity, MemoryBudget.Share[] shares, TimeProvider clock, IGauge usedBytes,
    IGauge waitingClaims, Func<EtcdException> timeout)
{
    public static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);

    /// <summary>Limits the work of a release while thousands of claims wait.</summary>
    private const int OvertakenMax = 64;

    private readonly Lock _gate = new();
    private readonly Share[] _shares = shares;
    private int _waiting;

    /// <summary>Size of the largest claim. Larger ones are reduced to it.</summary>
    public long ClaimBytesMax => ClaimBytesMaxOf(_shares[^1]);

    /// <summary>Further claims fail at once, because waiting also takes memory.</summary>
    public int WaitingMax { get; init; } = int.MaxValue;

    /// <returns>Null if the claim has to wait.</returns>
    public Claim? TryClaim(long bytes)
    {
        bytes = Math.Min(bytes, ClaimBytesMax);
        lock (_gate)
        {
            var own = IndexFor(bytes);
            return MayOvertake(_shares[own]) ? TryTake(own, bytes) : null;
        }
    }

    /// <summary>Waits until there is enough memory for this claim.</summary>
    /// <exception cref="EtcdException">That has taken <see cref="WaitMax"/>, or too many claims are
    /// waiting.</exception>
    public async ValueTask<Claim> ClaimAsync(long bytes, CancellationToken token)
    {
        if (TryClaim(bytes) is { } claim)
        {
            return claim;
        }

        bytes = Math.Min(bytes, ClaimBytesMax);
        var waiter = new LinkedListNode<(long, TaskCompletionSource<Claim> Admitted)>(
            (bytes, Promise.New<Claim>()));
        lock (_gate)
        {
            var queue = _shares[IndexFor(bytes)].Waiting;
            if (queue.Count >= WaitingMax)
            {
                throw timeout();
            }

            queue.AddLast(waiter);
            Admit();
        }

        using var leaving = token.Register(() => Leave(new OperationCanceledException(token)));
        using var limit = clock.CreateTimer(_ => Leave(timeout()), null, WaitMax, Timeout.InfiniteTimeSpan);
        return await waiter.Value.Admitted.Task;

        void Leave(Exception reason)
        {
            lock (_gate)
            {
                waiter.List?.Remove(waiter);
                waiter.Value.Admitted.TrySetException(reason);
                Admit();
            }
        }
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
            if ((share == _shares[own] || share.Waiting.Count == 0)
                && (share.Used == 0 || share.Used + bytes <= CapacityOf(share)))
            {
                share.Used += bytes;
                usedBytes.Inc(bytes);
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

            _shares[i].NoteFirst();
            AdmitOvertaking(i);
            left += waiting.Count;
        }

        waitingClaims.Inc(left - _waiting);
        _waiting = left;
    }

    private bool MayOvertake(Share share) =>
        share.Waiting.First is not { } first || share.OlderBytes + first.Value.Bytes > CapacityOf(share);

    private void AdmitOvertaking(int index)
    {
        var share = _shares[index];
        var next = share.Waiting.First?.Next;
        for (var overtaken = 0; next is { } waiter && overtaken < OvertakenMax && MayOvertake(share);)
        {
            next = waiter.Next;
            if (TryTake(index, waiter.Value.Bytes) is { } claim)
            {
                share.Waiting.Remove(waiter);
                waiter.Value.Admitted.SetResult(claim);
            }
            else
            {
                overtaken++;
            }
        }
    }

    private void Release(Share share, long bytes, long generation)
    {
        lock (_gate)
        {
            share.Used -= bytes;
            share.OlderBytes -= generation < share.Generation ? bytes : 0;
            usedBytes.Dec(bytes);
            Admit();
        }
    }

    /// <summary>A part of the budget. Disposal returns it.</summary>
    internal sealed class Claim(MemoryBudget budget, Share share, long bytes) : IDisposable
    {
        private readonly long _generation = share.Generation;
        private long _held = bytes;

        public long Bytes => _held;

        /// <summary>True if other claims wait for this memory.</summary>
        public bool IsContended => share.Waiting.Count > 0;

        public void Dispose() => budget.Release(share, Interlocked.Exchange(ref _held, 0), _generation);
    }

    internal sealed class Share(int sixteenths, long claimBytesMax)
    {
        private object? _first;

        public int Sixteenths => sixteenths;

        public long ClaimBytesMax => claimBytesMax;

        public long Used { get; set; }

        public LinkedList<(long Bytes, TaskCompletionSource<Claim> Admitted)> Waiting { get; } = new();

        /// <summary>Increases whenever another claim becomes the first in the queue.</summary>
        public long Generation { get; private set; }

        /// <summary>The part of <see cref="Used"/> that belongs to earlier generations.</summary>
        public long OlderBytes { get; set; }

        public void NoteFirst()
        {
            if (_first != Waiting.First)
            {
                (_first, Generation, OlderBytes) = (Waiting.First, Generation + 1, Used);
            }
        }
    }
}
