using Xunit;

namespace Kv.ClientSimulation;

public sealed class SecretRulesTests
{
    [Theory]
    [InlineData("kv-secret:0123456789abcdef0123456789abcdef", true)]
    [InlineData("kv-secret:00000000000000000000000000000000", false)]
    [InlineData("kv-secret:0123456789abcdef0123456789abcde", false)]
    [InlineData("kv-secret:0123456789abcdef0123456789abcdeg", false)]
    [InlineData("kv-secret:0123456789abcdef0123456789abcdeF", false)]
    [InlineData("kv-secret:0123456789abcdef0123456789abcde/", false)]
    [InlineData("kv-secret:0123456789abcdef0123456789abcde:", false)]
    [InlineData("kv-public:0123456789abcdef0123456789abcdef", false)]
    public void Only_an_exact_reference_is_a_secret(string value, bool isSecret) =>
        Assert.Equal(isSecret, SecretValues.IsReference(value.Bytes()));

    [Theory]
    [InlineData("text", true)]
    [InlineData("text:String", true)]
    [InlineData("bytes", false)]
    public void The_type_of_a_secret_says_whether_it_is_text(string type, bool isText) =>
        Assert.Equal(isText, SecretValues.IsText(type));

    [Theory]
    [InlineData("kv.example", false, true)]
    [InlineData("10.0.0.1", false, true)]
    [InlineData("localhost.example", false, true)]
    [InlineData("kv.example", true, false)]
    [InlineData("LocalHost", false, false)]
    [InlineData("127.0.0.2", false, false)]
    [InlineData("::1", false, false)]
    [InlineData("0.0.0.0", false, false)]
    [InlineData("::", false, false)]
    public void A_secret_is_exposed_if_it_leaves_the_machine_without_TLS(
        string host, bool isTls, bool isExposed) =>
        Assert.Equal(isExposed, LoginRules.IsExposed(host, isTls));

    [Theory]
    [InlineData(null, false, null)]
    [InlineData("env:TOKEN", true, null)]
    [InlineData("env:TOKEN", false, "an identity token needs TLS, but e does not use it")]
    [InlineData("kerberos", false, "a login with a domain account needs TLS, but e does not use it")]
    public void An_identity_is_sent_only_with_TLS(string? source, bool isTls, string? refusal)
    {
        var identity = source is null ? null : new IdentitySource(source, audience: null);

        Assert.Equal(refusal, LoginRules.RefuseIdentity(identity, "e", isTls));
    }
}
