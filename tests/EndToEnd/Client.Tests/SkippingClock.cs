namespace Kv.Client.Tests;

/// <summary>A clock that skips time without firing timers, as after a pause of the process.</summary>
internal sealed class SkippingClock : TimeProvider
{
    private long _skipped;

    public void Skip(int seconds) => Interlocked.Add(ref _skipped, seconds * TimestampFrequency);

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
}
