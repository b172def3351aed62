using Kv.Node.Api.Auth;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class PasswordsTests : IDisposable
{
    private readonly Passwords _passwords = new(cost: 4);

    public void Dispose() => _passwords.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("\0")]
    [InlineData("other")]
    public async Task A_password_that_any_release_has_cleared_admits_nobody(string attempt)
    {
        string[] hashes =
            [await _passwords.HashAsync("", default), await _passwords.ChooseHashAsync("", "", default)];
        Assert.All(hashes, hash => Assert.False(Passwords.Verify(attempt, hash)));
    }

    [Theory]
    [InlineData("not Base64")]
    [InlineData("c2VjcmV0")]
    public Task An_invalid_hash_is_refused(string hashed) =>
        Assert.ThrowsAsync<EtcdException>(() => _passwords.ChooseHashAsync("", hashed, default));
}
