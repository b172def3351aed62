using System.Text;
using Kv.Node.Hosting.Commands;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Commands;

public sealed class SecretInputTests
{
    [Theory]
    [InlineData("secret")]
    [InlineData("secret\r\n \r\n")]
    [InlineData("secret\n")]
    [InlineData("secret\r\n")]
    [InlineData("\uFEFFsecret\r\n")]
    public void One_line_is_the_secret_however_it_ends(string text) => Assert.Equal("secret", Read(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void Blanks_and_letters_of_all_languages_are_part_of_it() =>
        Assert.Equal(" pässwörd 密 ", Read(Encoding.UTF8.GetBytes(" pässwörd 密 \n")));

    [Fact]
    public void Notepad_may_have_saved_it_as_utf_16() =>
        Assert.Equal("secret", Read([.. Encoding.Unicode.GetPreamble(), .. Encoding.Unicode.GetBytes("secret\r\n")]));

    [Theory]
    [InlineData("the password is empty", "")]
    [InlineData("the password is empty", "\n")]
    [InlineData("expected the password as the only line", "one\ntwo\n")]
    [InlineData("not valid UTF-8", "p\u00E4ss")]
    public void Anything_else_is_refused(string reason, string latin1)
    {
        var refusal = Assert.Throws<OptionsException>(() => Read(Encoding.Latin1.GetBytes(latin1)));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static string Read(byte[] bytes) => SecretInput.ReadLine(new MemoryStream(bytes));
}
