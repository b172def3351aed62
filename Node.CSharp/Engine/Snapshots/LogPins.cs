using System.Collections.Immutable;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Snapshots;

/// <summary>The readers that need old parts of the log. <see cref="LogRetention"/> decides which of them count. Thread-safe.</summary>
internal sealed class LogPins
{
    private ImmutableArray<LogPin> _pins = [];

    /// <summary>Returns a pin that keeps nothing until its index is set.</summary>
    public LogPin AddFollower(AppliedLog log) =>
        Add(ulong.MaxValue, after => LogClaim.NewFollower(after, log.BytesFrom(after + 1), log.FreeBytes, log.ReachesBackTo(after + 1)));

    /// <summary>Returns a pin that keeps the whole log until its index is set.</summary>
    /// <param name="barrier">Receives a failure to measure the log, which is then kept.</param>
    public LogPin AddBackup(AppliedLog log, long bytesMax, FaultBarrier barrier) => Add(0, after =>
    {
        var bytes = 0L;
        barrier.Run(() => bytes = log.BytesFrom(after + 1));
        return LogClaim.NewBackup(after, bytes, bytesMax);
    });

    public void Remove(LogPin pin) => ImmutableInterlocked.Update(ref _pins, pins => pins.Remove(pin));

    /// <summary>Returns the index up to which the log may be deleted.</summary>
    public ulong ReleaseIndex(ulong oldestSnapshot, bool isDiskFull)
    {
        var behind = _pins.Select(pin => (Pin: pin, pin.Index)).Where(held => held.Index < oldestSnapshot).ToList();
        var index = LogRetention.ReleaseIndex(oldestSnapshot, [.. behind.Select(held => held.Pin.Measure(held.Index))], isDiskFull);
        behind.ForEach(held => held.Pin.HasKeptLog |= held.Index == index);
        return index;
    }

    private LogPin Add(ulong index, Func<ulong, LogClaim> measure)
    {
        var pin = new LogPin(measure) { Index = index };
        ImmutableInterlocked.Update(ref _pins, pins => pins.Add(pin));
        return pin;
    }
}

internal sealed class LogPin(Func<ulong, LogClaim> measure)
{
    /// <summary>The holder needs the log after this index.</summary>
    public ulong Index { get; set; }

    /// <summary>True if a snapshot has deleted less of the log because of this pin.</summary>
    public bool HasKeptLog { get; set; }

    public LogClaim Measure(ulong after) => measure(after);
}
