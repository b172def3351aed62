using Kv.Node.Hosting.Commands;
using Xunit;

namespace Kv.Node.Tests.Options;

/// <summary>Checks the settings of <c>kvnode snapshot save</c>, without connecting.</summary>
public sealed class SaveCommandTests
{
    [Fact]
    public void A_password_for_another_machine_needs_TLS_or_an_explicit_scheme()
    {
        var settings = SaveCommand.SettingsOf(["a.db", "--user=root:pw", "--endpoints=kv.invalid:2379"]);

        var refusal = Assert.Throws<FormatException>(settings.ParseEndpoints);

        Assert.EndsWith("as http://kv.invalid:2379 to allow that", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--endpoints=http://kv.invalid:2379", false)]
    [InlineData("--endpoints=https://kv.invalid:2379", true)]
    [InlineData("--endpoints=kv.invalid:2379 --cacert=ca.pem", true)]
    [InlineData("--endpoints=127.0.0.1:2379", false)]
    public void A_password_is_sent_where_kvctl_sends_it(string flags, bool isTls)
    {
        var settings = SaveCommand.SettingsOf(["a.db", "--user=root:pw", .. flags.Split(' ')]);

        Assert.Equal(isTls, Assert.Single(settings.ParseEndpoints()).IsTls);
    }
}
