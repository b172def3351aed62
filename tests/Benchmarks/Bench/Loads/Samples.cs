using System.Diagnostics;

namespace Bench.Loads;

/// <summary>The latency and the time of each response.</summary>
internal sealed class Samples
{
    private long[] _ends = new long[65_536];
    private long[] _ticks = new long[65_536];

    public int Count { get; private set; }

    public void Add(long begun, long ended)
    {
        if (Count == _ends.Length)
        {
            Array.Resize(ref _ends, 2 * Count);
            Array.Resize(ref _ticks, 2 * Count);
        }

        _ends[Count] = ended;
        _ticks[Count++] = ended - begun;
    }

    /// <summary>All latencies, sorted, in milliseconds.</summary>
    public double[] Sorted()
    {
        var sorted = _ticks.AsSpan(0, Count).ToArray();
        Array.Sort(sorted);
        return Array.ConvertAll(sorted, ticks => 1000.0 * ticks / Stopwatch.Frequency);
    }

    /// <summary>The responses per second for each interval after a start time.</summary>
    public double[] Rates(long from, double seconds, int slices)
    {
        var rates = new double[slices];
        var slice = seconds / slices;
        for (var i = 0; i < Count; i++)
        {
            var place = (int)((double)(_ends[i] - from) / Stopwatch.Frequency / slice);
            rates[Math.Clamp(place, 0, slices - 1)] += 1 / slice;
        }

        return rates;
    }
}
