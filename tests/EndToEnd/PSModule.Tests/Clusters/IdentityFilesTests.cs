using Kv.PowerShell.Remote;
using Xunit;

namespace PSModule.Tests.Clusters;

public sealed class IdentityFilesTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public void An_endless_file_is_refused() =>
        Assert.Contains(
            "exceeds the maximum size of 4 MiB",
            Assert.ThrowsAny<IOException>(() => new IdentityFiles(["/dev/zero"])).Message);
}
