using System.Globalization;
using Google.Protobuf;

namespace Bench.Loads;

/// <summary>Formats the numbered keys and values of all loads. A key is a letter and seven digits, a value sixteen digits and
/// random bytes, which do not compress.</summary>
internal static class Text
{
    public const int KeyBytes = 8;
    public const int ValueBytes = 256;
    public const int NumberBytes = 16;

    private static readonly byte[] Noise = NewNoise();

    public static ByteString Of(string text) => ByteString.CopyFromUtf8(text);

    public static ByteString Key(char family, long number) => Of($"{family}{number:D7}");

    /// <summary>The end of the range for a family's keys.</summary>
    public static ByteString End(char family) => Of($"{(char)(family + 1)}");

    public static ByteString Value(long number, int bytes = ValueBytes)
    {
        var value = NewValue(bytes);
        WriteNumber(value, number);
        return UnsafeByteOperations.UnsafeWrap(value);
    }

    public static byte[] NewValue(int bytes = ValueBytes) => new byte[bytes];

    /// <summary>Returns the random bytes of a number. Two values rarely share any.</summary>
    public static ReadOnlyMemory<byte> NoiseOf(long number, int bytes) => Noise.AsMemory((int)(((ulong)number * 0x9e3779b97f4a7c15) >> 38), bytes);

    /// <summary>Writes the number of a key after its letter.</summary>
    public static void WriteKeyNumber(Span<byte> key, long number) =>
        number.TryFormat(key[1..], out _, "D7", CultureInfo.InvariantCulture);

    public static void WriteNumber(Span<byte> value, long number)
    {
        NoiseOf(number, value.Length).Span.CopyTo(value);
        number.TryFormat(value, out _, "D16", CultureInfo.InvariantCulture);
    }

    public static long ReadNumber(ReadOnlySpan<byte> value) =>
        long.Parse(value[..NumberBytes], CultureInfo.InvariantCulture);

    private static byte[] NewNoise()
    {
        var noise = new byte[65 << 20];
        new Random(1).NextBytes(noise);
        return noise;
    }
}
