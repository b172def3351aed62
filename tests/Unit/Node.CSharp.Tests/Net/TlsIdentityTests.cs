using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Xunit;

namespace Kv.Node.Tests.Net;

[Trait("Wine", "unsupported")]
public sealed class TlsIdentityTests
{
    [Fact]
    public void A_key_is_stored_once_and_outlives_its_source()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var source = new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        var stored = TlsIdentity.Store(source);
        Assert.Same(stored, TlsIdentity.Store(source));
        source.Dispose();

        using var signer = stored.GetECDsaPrivateKey()!;
        Assert.True(key.VerifyData("text"u8, signer.SignData("text"u8, HashAlgorithmName.SHA256), HashAlgorithmName.SHA256));
    }
}
