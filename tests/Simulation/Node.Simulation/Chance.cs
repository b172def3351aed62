using Kv.Core;

namespace Kv.Simulation;

/// <summary>The only source of randomness in a run, so that the seed determines the run. The simulated nodes also use
/// it. A splittable generator (SplitMix64) with the same results on every runtime.</summary>
internal sealed class Chance(ulong seed) : Random
{
    private ulong _state = seed;

    /// <summary>The next 64 bits.</summary>
    public ulong NextBits()
    {
        (var bits, _state) = SplitMix.next(_state);
        return bits;
    }

    /// <summary>A separate generator for one part of the run, so that its draws do not affect other parts.</summary>
    public Chance Fork() => new(NextBits());

    /// <summary>A number from 0 to <paramref name="bound"/> - 1.</summary>
    public int Below(int bound) => (int)(NextBits() % (ulong)bound);

    /// <summary>A number from <paramref name="low"/> to <paramref name="high"/>, both included.</summary>
    public long Between(long low, long high) => low + (long)(NextBits() % (ulong)(high - low + 1));

    /// <summary>True with this probability per mille.</summary>
    public bool Permille(int chances) => chances > 0 && Below(1000) < chances;

    public T Pick<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    public override int Next() => (int)(NextBits() >> 33);

    public override int Next(int maxValue) => Below(maxValue);

    public override int Next(int minValue, int maxValue) => minValue + Below(maxValue - minValue);

    public override long NextInt64() => (long)(NextBits() >> 1);

    public override double NextDouble() => (NextBits() >> 11) * (1.0 / (1UL << 53));

    protected override double Sample() => NextDouble();

    public override void NextBytes(byte[] buffer) => NextBytes(buffer.AsSpan());

    public override void NextBytes(Span<byte> buffer)
    {
        for (var i = 0; i < buffer.Length; i++)
        {
            buffer[i] = (byte)NextBits();
        }
    }
}
