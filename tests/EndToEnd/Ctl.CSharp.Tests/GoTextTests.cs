using System.Text;
using Kv.Common.Options;
using Kv.Ctl.Output;
using Xunit;

namespace Kv.Ctl.Tests;

public sealed class GoTextTests
{
    [Theory]
    [InlineData("plain", "\"plain\"")]
    [InlineData("a\"b\\c\n\t\0\x7f", "\"a\\\"b\\\\c\\n\\t\\x00\\x7f\"")]
    [InlineData("ü€😀\u00a0\u200b", "\"ü€😀\\u00a0\\u200b\"")]
    public void Text_is_quoted_and_read_back(string text, string quoted)
    {
        Assert.Equal(quoted, GoText.Quote(text));
        var (value, length) = GoText.Unquote(quoted + " rest");
        Assert.Equal((text, quoted.Length), (Encoding.UTF8.GetString(value), length));
    }

    [Fact]
    public void Bytes_that_are_not_text_are_escaped() => Assert.Equal("\"\\xffa\\xc3\"", GoText.Quote([0xff, (byte)'a', 0xc3]));

    [Theory]
    [InlineData("\"open")]
    [InlineData("\"\\q\"")]
    [InlineData("\"\\x1\"")]
    [InlineData("\"\\u12\"")]
    public void Invalid_quotes_are_refused(string text) => Assert.Throws<FormatException>(() => GoText.Unquote(text));

    [Theory]
    [InlineData(0, "0 B")]
    [InlineData(999, "999 B")]
    [InlineData(1000, "1.0 kB")]
    [InlineData(20480, "20 kB")]
    [InlineData(9_990_000, "10 MB")]
    [InlineData(2_147_483_648, "2.1 GB")]
    public void Sizes_have_decimal_units(long bytes, string text) => Assert.Equal(text, GoSize.Show(bytes));
}
