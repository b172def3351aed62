// Tests which keys the drive requests for a pattern.

using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class DriveTests
{
    [Fact]
    public async Task Only_what_begins_like_a_pattern_is_asked_for()
    {
        await using var gateway = new FakeGateway(FakeGateway.Healthy);
        using var shell = new Shell();
        shell.Run("$provider = $ExecutionContext.InvokeProvider").WithoutErrors();
        shell.Run("$null = Connect-KvCluster $a -Drive far; $null = $provider.ChildItem.Get('far:/big/99*', $false)", gateway.Url).WithoutErrors();
        var asked = gateway.Requests.Where(static r => r.Path == "/v3/kv/range").ToList();
        Assert.Contains(Convert.ToBase64String("big/99"u8), Assert.Single(asked).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("99*", "99")]
    [InlineData("a-1*", "A-1", "a-1")]
    [InlineData("%2A?", "")]
    [InlineData("é*", "")]
    [InlineData("[ab]c", "")]
    [InlineData("abcde*", "ABCD", "ABCd", "ABcD", "ABcd", "AbCD", "AbCd", "AbcD", "Abcd", "aBCD", "aBCd", "aBcD", "aBcd", "abCD", "abCd", "abcD", "abcd")]
    public void A_pattern_ignores_case_and_knows_how_its_keys_begin(string pattern, params string[] beginnings) =>
        Assert.Equal(
            beginnings,
            Kv.PowerShell.Model.KvPath.Beginnings(pattern).ConvertAll(System.Text.Encoding.UTF8.GetString));
}
