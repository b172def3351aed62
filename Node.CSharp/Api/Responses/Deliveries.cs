using Kv.Node.Diagnostics;
using Kv.Node.Platform;

namespace Kv.Node.Api.Responses;

/// <summary>Tracks the clients whose responses hold a part of the budget. One that stalls loses its call if others wait for that
/// memory, and its pin in any case. This counts checks instead of time, so that a pause of the node is not held against clients.
/// Thread-safe.</summary>
internal sealed class Deliveries(TimeProvider clock, NodeMetrics metrics)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Checks without progress after which a client has stalled.</summary>
    private const int StalledChecks = 10;

    /// <summary>The same for giving up a pin.</summary>
    public const int PinChecks = 20;

    /// <summary>Progress is this fraction of the claim, so that a client cannot keep it by reading a few bytes.</summary>
    private const int StepsPerClaim = 64;

    private const long StepBytesMax = 1 << 20;

    private readonly LinkedList<Delivery> _open = new();

    /// <summary>Null while the node is idle.</summary>
    private ITimer? _timer;

    /// <param name="memory">Disposed with the result.</param>
    /// <param name="pin">Disposed with the result, or earlier.</param>
    public Delivery Begin(IRecipient? recipient, ResponseBudget.Claim claim, IDisposable? memory, IDisposable? pin = null)
    {
        var delivery = new Delivery(this, recipient, claim, memory, pin);
        lock (_open)
        {
            delivery.Node = _open.AddLast(delivery);
            _timer ??= NextCheck();
        }

        return delivery;
    }

    private ITimer NextCheck() => clock.CreateTimer(static all => ((Deliveries)all!).Check(), this, CheckInterval, Timeout.InfiniteTimeSpan);

    private void Check()
    {
        Delivery[] open;
        lock (_open)
        {
            open = [.. _open];
        }

        // Without the lock: a connection ends deliveries while it holds its own.
        metrics.ResponsesAborted.Inc(open.Count(delivery => delivery.TryAbort()));
        lock (_open)
        {
            _timer!.Dispose();
            _timer = _open.Count > 0 ? NextCheck() : null;
        }
    }

    /// <summary>A response on its way to a client. Dispose it once.</summary>
    internal sealed class Delivery(Deliveries all, IRecipient? recipient, ResponseBudget.Claim claim, IDisposable? memory, IDisposable? pin)
        : IDisposable
    {
        private IDisposable? _pin = pin;
        private long _sentBytes = recipient?.SentBytes ?? 0;
        private int _idleChecks;
        private volatile bool _isOver;

        /// <summary>False while a stream waits for this node and not for its client.</summary>
        public bool IsSending { get; set; } = true;

        public LinkedListNode<Delivery>? Node { get; set; }

        /// <summary>Waits until a message of a stream has been sent.</summary>
        public async ValueTask WaitAsync(Task write)
        {
            IsSending = true;
            await write;
            IsSending = false;
        }

        public void Dispose()
        {
            _isOver = true;
            lock (all._open)
            {
                all._open.Remove(Node!);
            }

            Unpin();
            memory?.Dispose();
        }

        internal bool TryAbort()
        {
            if (recipient is null || !IsSending || _isOver)
            {
                return false;
            }

            if (recipient.SentBytes - _sentBytes > Math.Min(claim.Bytes / StepsPerClaim, StepBytesMax))
            {
                (_sentBytes, _idleChecks) = (recipient.SentBytes, 0);
            }
            else if (++_idleChecks >= StalledChecks && claim.IsContended)
            {
                _isOver = true;
                recipient.Abort();
                return true;
            }
            else if (_idleChecks >= PinChecks)
            {
                Unpin();
            }

            return false;
        }

        private void Unpin() => Interlocked.Exchange(ref _pin, null)?.Dispose();
    }
}
