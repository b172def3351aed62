namespace Kv.Node.Storage.Values;

/// <summary>The readers that may still need files which the latest state no longer uses. Thread-safe.</summary>
internal sealed class ValuePins(TimeProvider clock)
{
    /// <summary>A reader gets its rows shortly before it pins them. One that takes longer may find them compacted.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>Oldest first.</summary>
    private readonly LinkedList<(long TakenAt, long LastNumber)> _pins = [];

    public TimeSpan OldestAge
    {
        get
        {
            lock (_pins)
            {
                return _pins.First is { } oldest ? clock.GetElapsedTime(oldest.Value.TakenAt) : TimeSpan.Zero;
            }
        }
    }

    /// <param name="lastNumber">The newest file. A slow reader does not keep later ones, so it at most doubles the disk use.</param>
    public IDisposable Take(long lastNumber)
    {
        lock (_pins)
        {
            return new Pin(_pins, _pins.AddLast((clock.GetTimestamp(), lastNumber)));
        }
    }

    /// <summary>True if a reader may need this file. Readers that start after it was retired do not, so they cannot keep it forever.</summary>
    public bool Keep(long number, long retiredAt)
    {
        lock (_pins)
        {
            return clock.GetElapsedTime(retiredAt) < Grace
                || _pins.TakeWhile(pin => clock.GetElapsedTime(retiredAt, pin.TakenAt) < Grace).Any(pin => number <= pin.LastNumber);
        }
    }

    private sealed class Pin(LinkedList<(long, long)> pins, LinkedListNode<(long, long)> node) : IDisposable
    {
        public void Dispose()
        {
            lock (pins)
            {
                node.List?.Remove(node);
            }
        }
    }
}
