namespace Differential.Generate;

/// <summary>Pseudo-random numbers that depend only on the seed (Steele, Lea, Flood: SplitMix64).</summary>
internal sealed class SplitMix(ulong seed)
{
    private ulong _state = seed;

    public ulong Next()
    {
        _state += 0x9E3779B97F4A7C15;
        var mixed = (_state ^ (_state >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }

    /// <summary>Returns a number from 0 up to, but excluding, the bound.</summary>
    public int Below(int bound) => (int)(Next() % (ulong)bound);

    /// <summary>Returns true with this probability.</summary>
    public bool Chance(int percent) => Below(100) < percent;

    public T Pick<T>(params ReadOnlySpan<T> choices) => choices[Below(choices.Length)];

    /// <summary>Returns mostly small numbers: 0 in half of the cases, 1 in a quarter, and so on.</summary>
    public int Small(int max)
    {
        var number = 0;
        while (number < max && Chance(50))
        {
            number++;
        }

        return number;
    }
}
