namespace Kv.Node.Api.Budgets;

/// <summary>The memory of one request, until the disposal. A slow client may keep it only as long as no other
/// request waits for it. Thread-safe.</summary>
internal sealed class Upload : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly MemoryBudget.Claim _claim;
    private readonly bool _mustKeepPace;
    private readonly UploadPace _pace;
    private readonly ITimer _timer;
#pragma warning disable CA2213 // It holds no resources, and a read may still use its token.
    private readonly CancellationTokenSource _stalled = new();
#pragma warning restore CA2213
    private readonly Lock _gate = new();
    private bool _isComplete;

    /// <param name="mustKeepPace">True if a slow upload also ends while no other request waits.</param>
    public Upload(MemoryBudget.Claim claim, bool mustKeepPace, TimeProvider clock)
    {
        (_claim, _mustKeepPace, _pace) = (claim, mustKeepPace, new UploadPace(clock));
        _timer = clock.CreateTimer(_ => Check(), state: null, UploadPace.DelayMax, CheckInterval);
    }

    /// <summary>Cancelled when the request must fail, because its client does not keep the
    /// <see cref="UploadPace"/>.</summary>
    public CancellationToken Stalled => _stalled.Token;

    /// <summary>Notes bytes that have arrived.</summary>
    public void Count(int bytes)
    {
        lock (_gate)
        {
            _pace.Count(bytes);
        }
    }

    /// <summary>Notes that the node no longer waits for the client.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isComplete = true;
        }

        _timer.Dispose();
    }

    public void Dispose()
    {
        Complete();
        _claim.Dispose();
    }

    private void Check()
    {
        lock (_gate)
        {
            _pace.Count(0);
            if (_isComplete || _pace.Left > TimeSpan.Zero || !(_mustKeepPace || _claim.IsContended))
            {
                return;
            }
        }

        _stalled.Cancel();
    }
}
