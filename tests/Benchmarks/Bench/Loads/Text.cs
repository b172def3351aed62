using System.Globalization;
using Google.Protobuf;

namespace Bench.Loads;

/// <summary>Formats the numbered keys and values of all loads. A key is a letter and seven digits, a value sixteen digits and
/// padding.</summary>
internal static class Text
{
    public const int KeyBytes = 8;
    public const int ValueBytes = 256;
    public const int NumberBytes = 16;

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

    public static byte[] NewValue(int bytes = ValueBytes)
    {
        var value = new byte[bytes];
        value.AsSpan().Fill((byte)'v');
        return value;
    }

    /// <summary>Writes the number of a key after its letter.</summary>
    public static void WriteKeyNumber(Span<byte> key, long number) =>
        number.TryFormat(key[1..], out _, "D7", CultureInfo.InvariantCulture);

    public static void WriteNumber(Span<byte> value, long number) =>
        number.TryFormat(value, out _, "D16", CultureInfo.InvariantCulture);

    public static long ReadNumber(ReadOnlySpan<byte> value) =>
        long.Parse(value[..NumberBytes], CultureInfo.InvariantCulture);
}
