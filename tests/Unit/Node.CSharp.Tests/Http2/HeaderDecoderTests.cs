using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests the examples from RFC 7541 appendix C, invalid blocks, and repeated blocks.</summary>
public sealed class HeaderDecoderTests
{
    private const string TableOf256 = "3fe101";

    private const string Cookie = "foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1";

    private static readonly string[] Requests =
    [
        ":method: GET|:scheme: http|:path: /|:authority: www.example.com",
        ":method: GET|:scheme: http|:path: /|:authority: www.example.com|cache-control: no-cache",
        ":method: GET|:scheme: https|:path: /index.html|:authority: www.example.com|custom-key: custom-value",
    ];

    private static readonly string[] Responses =
    [
        ":status: 302|cache-control: private|date: Mon, 21 Oct 2013 20:13:21 GMT|location: https://www.example.com",
        ":status: 307|cache-control: private|date: Mon, 21 Oct 2013 20:13:21 GMT|location: https://www.example.com",
        ":status: 200|cache-control: private|date: Mon, 21 Oct 2013 20:13:22 GMT|location: https://www.example.com"
            + "|content-encoding: gzip|set-cookie: " + Cookie,
    ];

    private readonly HeaderDecoder _decoder = New();

    [Theory]
    [InlineData(
        "828684410f7777772e6578616d706c652e636f6d",
        "828684be58086e6f2d6361636865",
        "828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565")]
    [InlineData(
        "828684418cf1e3c2e5f23a6ba0ab90f4ff",
        "828684be5886a8eb10649cbf",
        "828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf")]
    public void Requests_of_the_specification_are_read(params string[] blocks) =>
        Assert.Equal(Requests, blocks.Select(Decode));

    [Theory]
    [InlineData(
        TableOf256 + "4803333032580770726976617465611d4d6f6e2c203231204f637420323031332032303a31333a323120474d54"
            + "6e1768747470733a2f2f7777772e6578616d706c652e636f6d",
        "4803333037c1c0bf",
        "88c1611d4d6f6e2c203231204f637420323031332032303a31333a323220474d54c05a04677a69707738666f6f3d4153444a4b48"
            + "514b425a584f5157454f50495541585157454f49553b206d61782d6167653d333630303b2076657273696f6e3d31")]
    [InlineData(
        TableOf256 + "488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97c8e9ae82ae43d3",
        "4883640effc1c0bf",
        "88c16196d07abe941054d444a8200595040b8166e084a62d1bffc05a839bd9ab77ad94e7821dd7f2e6c7b335dfdfcd5b3960d5af"
            + "27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007")]
    public void Responses_of_the_specification_are_read_with_a_small_table(params string[] blocks)
    {
        Assert.Equal(Responses, blocks.Select(Decode));
        // The dynamic table only has room for the last three headers.
        Assert.Equal($"set-cookie: {Cookie}|content-encoding: gzip|date: Mon, 21 Oct 2013 20:13:22 GMT", Decode("bebfc0"));
        Assert.Throws<Http2Exception>(() => Decode("c1"));
    }

    [Fact]
    public void A_header_larger_than_the_table_empties_it()
    {
        Assert.Equal("a: b", Decode("3f02" + "4001610162")); // The table has 33 bytes, but this entry needs 1 + 1 + 32.
        Assert.Throws<Http2Exception>(() => Decode("be"));
    }

    [Theory]
    [InlineData("80")] // Index 0 is invalid.
    [InlineData("be")] // The dynamic table is still empty.
    [InlineData("7e0161")]
    [InlineData("ffffffffff7f")] // Too large numbers.
    [InlineData("ffffffffffffffffffff7f")]
    [InlineData("007fffffffff0f")]
    [InlineData("ff808080808000")]
    [InlineData("3fe21f")] // A table size of 4,097 bytes.
    [InlineData("8220")] // A table size update between headers.
    [InlineData("00016105")] // Strings that exceed the block.
    [InlineData("0081")]
    [InlineData("0081ff00")] // Invalid Huffman codes.
    [InlineData("0084ffffffff00")]
    public void A_malformed_block_is_refused(string block) =>
        Assert.Equal(Http2Error.Compression, Assert.Throws<Http2Exception>(() => Decode(block)).Code);

    [Theory]
    [InlineData("418cf1e3c2e5f23a6ba0ab90f4ff")]
    [InlineData("400a637573746f6d2d6b65790c637573746f6d2d76616c7565")]
    [InlineData("0f0d033132330f0d033132330f0d03313233")]
    [InlineData("3fe11f1f00036162638285")]
    public void A_block_cut_off_anywhere_is_refused_or_shorter(string block)
    {
        var whole = New().Decode(Convert.FromHexString(block)).Fields;
        for (var length = 0; length < block.Length / 2; length++)
        {
            try
            {
                var fields = New().Decode(Convert.FromHexString(block[..(length * 2)])).Fields;
                Assert.Equal(whole[..fields.Length], fields);
                Assert.True(fields.Length < whole.Length);
            }
            catch (Http2Exception e)
            {
                Assert.Equal(Http2Error.Compression, e.Code);
            }
        }
    }

    [Fact]
    public void Headers_that_are_large_only_when_decoded_are_refused()
    {
        Decode("4001617fd11e" + string.Concat(Enumerable.Repeat("62", 4_048)));
        Assert.Equal(
            Http2Error.EnhanceYourCalm,
            Assert.Throws<Http2Exception>(() => Decode(string.Concat(Enumerable.Repeat("be", 1_000)))).Code);
    }

    [Fact]
    public void A_block_that_comes_again_means_what_the_table_says_by_then()
    {
        Decode("4001610131");
        Assert.Equal("a: 1", Decode("be"));
        Assert.Equal("a: 1", Decode("be"));
        Decode("4001620132");
        Assert.Equal("b: 2", Decode("be"));
        Assert.Equal("a: 1", Decode("bf"));
        Assert.Equal("b: 2", Decode("be"));
        Decode("20"); // This clears the dynamic table.
        Assert.Throws<Http2Exception>(() => Decode("be"));
    }

    [Fact]
    public void A_block_that_changes_the_table_changes_it_each_time()
    {
        Assert.Equal("a: 1", Decode("4001610131"));
        Assert.Equal("a: 1", Decode("4001610131"));
        Assert.Equal("a: 1|a: 1", Decode("bebf"));
    }

    [Fact]
    public void More_blocks_than_are_kept_in_mind_are_all_read()
    {
        for (var i = 0; i < 100; i++)
        {
            var value = i * 7 % 20;
            Assert.Equal($"a: {value:00}", Decode($"000161023{value / 10}3{value % 10}"));
        }
    }

    private static HeaderDecoder New() => Http2Harness.NewDecoder();

    private string Decode(string block) => string.Join(
        '|', _decoder.Decode(Convert.FromHexString(block)).Fields.Select(field => $"{field.Name}: {field.Value}"));
}
