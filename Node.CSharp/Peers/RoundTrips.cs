namespace Kv.Node.Peers;

/// <summary>The latest round trips to one peer. Thread-safe.</summary>
internal sealed class RoundTrips
{
    private const int CountMin = 3;
    private const int CountMax = 10;

    private volatile TimeSpan[] _latest = [];

    /// <summary>The shortest one shows the distance, because load and lost packets only add time. Null until
    /// there are several: the first one includes opening the connection.</summary>
    public TimeSpan? Shortest => _latest is { Length: >= CountMin } latest ? latest.Min() : null;

    public void Add(TimeSpan roundTrip) => _latest = [.. _latest.TakeLast(CountMax - 1), roundTrip];
}
