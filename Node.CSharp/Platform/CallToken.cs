namespace Kv.Node.Platform;

/// <summary>How long a caller waits. The deadline is a timestamp to compare with the clock instead of a timer,
/// because a process that resumes after a suspension may process its queues before its timers fire.</summary>
/// <param name="Gone">Cancelled when the caller stops waiting. May be cancelled some time after the deadline.</param>
/// <param name="Deadline">A timestamp of the engine's clock; 0 for none.</param>
internal readonly record struct CallToken(CancellationToken Gone, long Deadline = 0)
{
    /// <summary>When the caller was last known to be waiting, as a timestamp of the engine's clock; 0 if unknown. If
    /// the process has been suspended since, the caller may have given up.</summary>
    public long HeardAt { get; init; }

    /// <summary>Null for a caller in this process.</summary>
    public IRecipient? Recipient { get; init; }

    public static implicit operator CallToken(CancellationToken token) => new(token);

    public static implicit operator CancellationToken(CallToken token) => token.Gone;

    /// <summary>Returns true if the caller has given up or the deadline has passed.</summary>
    /// <param name="now">The current timestamp of the engine's clock.</param>
    public bool IsOver(long now) => (Deadline != 0 && now >= Deadline) || Gone.IsCancellationRequested;

    /// <summary>Returns a copy whose deadline is at most this far away.</summary>
    public CallToken Within(TimeSpan time, TimeProvider clock)
    {
        var ticks = time.TotalSeconds * clock.TimestampFrequency;
        var deadline = clock.GetTimestamp() + (long)Math.Min(ticks, long.MaxValue / 2);
        return Deadline == 0 || deadline < Deadline ? this with { Deadline = deadline } : this;
    }

    /// <exception cref="OperationCanceledException">The caller has given up.</exception>
    public void ThrowIfCancellationRequested() => Gone.ThrowIfCancellationRequested();
}

/// <summary>A token that is cancelled with any of several others or at a deadline on the engine's clock.</summary>
internal sealed class BoundedToken : IDisposable
{
    private readonly CancellationTokenSource _time;
    private readonly CancellationTokenSource _any;
    private readonly long _deadline;
    private readonly long _heardAt;

    /// <param name="limit">Maximum lifetime of the token.</param>
    public BoundedToken(TimeProvider clock, TimeSpan limit, CallToken one, CancellationToken other)
    {
        _heardAt = one.HeardAt;
        _deadline = one.Within(limit, clock).Deadline;
        var left = clock.GetElapsedTime(clock.GetTimestamp(), _deadline);
        _time = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, clock);
        _any = CancellationTokenSource.CreateLinkedTokenSource(_time.Token, one, other);
    }

    public CallToken Token => new(_any.Token, _deadline) { HeardAt = _heardAt };

    public void Dispose()
    {
        _any.Dispose();
        _time.Dispose();
    }
}
