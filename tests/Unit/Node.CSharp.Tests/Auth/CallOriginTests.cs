using System.Security.Cryptography.X509Certificates;
using Kv.Node.Api.Auth;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class CallOriginTests
{
    [Theory]
    [InlineData("999873u", 999.873)]
    [InlineData("2S", 2_000.0)]
    [InlineData("1500m", 1_500.0)]
    [InlineData("3M", 180_000.0)]
    [InlineData("99999999H", 99_999_999 * 3_600_000.0)]
    [InlineData("5000000n", 5.0)]
    [InlineData("0S", 0.0)]
    [InlineData("S", null)]
    [InlineData("-1S", -1_000.0)]
    [InlineData("+1S", 1_000.0)]
    [InlineData("123456789S", null)]
    [InlineData("5", null)]
    [InlineData("5x", null)]
    [InlineData("", null)]
    [InlineData(null, null)]
    public void A_call_says_how_long_its_caller_waits(string? header, double? milliseconds) =>
        Assert.Equal(milliseconds, new CallOrigin(new Headers(header), IsGateway: false).Timeout?.TotalMilliseconds);

    private sealed class Headers(string? timeout) : ICallMetadata
    {
        public X509Certificate2? ClientCertificate => null;

        public string Client => "";

        public string? Find(string name) => name == "grpc-timeout" ? timeout : null;
    }
}
