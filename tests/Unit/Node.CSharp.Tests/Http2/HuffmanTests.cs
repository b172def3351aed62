using System.Text;
using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests the examples from RFC 7541 appendix C, and invalid codes.</summary>
public sealed class HuffmanTests
{
    [Theory]
    [InlineData("f1e3c2e5f23a6ba0ab90f4ff", "www.example.com")]
    [InlineData("a8eb10649cbf", "no-cache")]
    [InlineData("25a849e95ba97d7f", "custom-key")]
    [InlineData("25a849e95bb8e8b4bf", "custom-value")]
    [InlineData("6402", "302")]
    [InlineData("640eff", "307")]
    [InlineData("aec3771a4b", "private")]
    [InlineData("d07abe941054d444a8200595040b8166e082a62d1bff", "Mon, 21 Oct 2013 20:13:21 GMT")]
    [InlineData("9d29ad171863c78f0b97c8e9ae82ae43d3", "https://www.example.com")]
    [InlineData("9bd9ab", "gzip")]
    [InlineData(
        "94e7821dd7f2e6c7b335dfdfcd5b3960d5af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007",
        "foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1")]
    [InlineData("", "")]
    public void The_examples_of_the_specification_are_read(string coded, string text) =>
        Assert.Equal(text, Decode(Convert.FromHexString(coded)));

    [Theory]
    [InlineData("18")] // "a" with zeros as padding.
    [InlineData("1fff")] // "a" with more than seven bits of padding.
    [InlineData("ff")] // Only padding.
    [InlineData("ffffffff")] // The end-of-string code within a string.
    [InlineData("1fffffffff")]
    [InlineData("ffc0")] // An incomplete code.
    public void What_is_no_code_is_refused(string coded) => Assert.Null(Decode(Convert.FromHexString(coded)));

    [Fact]
    public void The_longest_codes_are_read() =>
        // The codes of line feed, carriage return and 22 have 30 bits, that of 249 has 28.
        Assert.Equal("\n\r\u0016\u00f9", Decode(Bits(
            "111111111111111111111111111100", "111111111111111111111111111101", "111111111111111111111111111110", "1111111111111111111111111110")));

    /// <summary>Joins codes, and pads them with ones.</summary>
    private static byte[] Bits(params string[] codes)
    {
        var bits = string.Concat(codes);
        bits = bits.PadRight((bits.Length + 7) / 8 * 8, '1');
        return [.. bits.Chunk(8).Select(octet => Convert.ToByte(new string(octet), 2))];
    }

    private static string? Decode(byte[] coded)
    {
        var text = new byte[Huffman.DecodedLengthMax(coded.Length)];
        var length = Huffman.Decode(coded, text);
        return length < 0 ? null : Encoding.Latin1.GetString(text, 0, length);
    }
}
