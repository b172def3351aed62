using System.Globalization;
using System.Text;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Shows protobuf messages as text, without knowing their types: 1{1:5 2:"a"}.</summary>
internal static class ProtobufText
{
    public static string Show(ReadOnlySpan<byte> message) =>
        TryShow(message, out var text) ? text : Convert.ToHexString(message);

    private static bool TryShow(ReadOnlySpan<byte> rest, out string text)
    {
        var parts = new List<string>();
        text = "";
        while (!rest.IsEmpty)
        {
            if (!TryReadNumber(ref rest, out var tag) || tag >> 3 is 0 or > 10_000 || !TryReadNumber(ref rest, out var number))
            {
                return false;
            }

            switch (tag & 7)
            {
                case 0:
                    parts.Add(string.Create(CultureInfo.InvariantCulture, $"{tag >> 3}:{number}"));
                    break;
                case 2 when number <= (ulong)rest.Length:
                    var content = rest[..(int)number];
                    rest = rest[(int)number..];
                    parts.Add(string.Create(CultureInfo.InvariantCulture, $"{tag >> 3}") + (
                        !content.IsEmpty && TryShow(content, out var inner) ? $"{{{inner}}}" : $":\"{Encoding.Latin1.GetString(content)}\""));
                    break;
                default:
                    return false;
            }
        }

        text = string.Join(' ', parts);
        return true;
    }

    private static bool TryReadNumber(ref ReadOnlySpan<byte> rest, out ulong number)
    {
        number = 0;
        for (var i = 0; i < rest.Length && i < 10; i++)
        {
            number |= (ulong)(rest[i] & 0x7f) << (7 * i);
            if (rest[i] < 0x80)
            {
                rest = rest[(i + 1)..];
                return true;
            }
        }

        return false;
    }
}
