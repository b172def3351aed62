using Kv.Common.Platform;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Tracks data from other members that is arriving, but is not yet a message that Raft could see. Thread-safe.</summary>
internal sealed class Arrivals(TimeProvider clock)
{
    /// <summary>A disk that needs longer to store one part of a snapshot, or to sync the file, counts as hung.</summary>
    private static readonly TimeSpan StoringTimeMax = TimeSpan.FromSeconds(30);

    private bool _hasArrived;
    private long _storingSince;

    public void Note() => Volatile.Write(ref _hasArrived, true);

    /// <summary>True if data has arrived since the last call, or is being stored.</summary>
    public bool Take() =>
        Interlocked.Exchange(ref _hasArrived, false)
        || (Volatile.Read(ref _storingSince) is var since and not 0 && clock.GetElapsedTime(since) < StoringTimeMax);

    /// <summary>Tracks the reads of a snapshot until the result is disposed. Between two reads, the reader is storing data.</summary>
    public Stream Track(Stream snapshot) => new TrackedStream(this, snapshot);

    private void SetStoring(bool isStoring) => Volatile.Write(ref _storingSince, isStoring ? clock.GetTimestamp() : 0);

    private sealed class TrackedStream(Arrivals arrivals, Stream inner) : SequentialStream
    {
        public override bool CanRead => true;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            arrivals.SetStoring(false);
            var count = await inner.ReadAsync(buffer, cancellationToken);
            arrivals.Note();
            arrivals.SetStoring(true);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            arrivals.SetStoring(false);
            base.Dispose(disposing);
        }
    }
}
