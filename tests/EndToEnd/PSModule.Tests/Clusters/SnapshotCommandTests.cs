// Tests Save-KvSnapshot with fake servers whose streams are damaged or stall.

using System.Security.Cryptography;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

public sealed class SnapshotCommandTests
{
    [Theory]
    [InlineData(0, 64, null)]
    [InlineData(1, 64, "checksum does not match")]
    [InlineData(0, 40, "checksum does not match")]
    [InlineData(0, 10, "checksum does not match")]
    public async Task What_was_cut_short_or_damaged_is_not_kept(byte flip, int length, string? reason)
    {
        var content = Enumerable.Range(0, 32).Select(static i => (byte)i).ToArray();
        byte[] file = [.. content, .. SHA256.HashData(content)];
        file[3] ^= flip;
        var pieces = file[..length].Chunk(7).Select(static p => $"{{\"result\":{{\"blob\":\"{Convert.ToBase64String(p)}\"}}}}").ToArray();
        await using var gateway = new FakeGateway(request => request.Path == "/v3/maintenance/snapshot"
            ? FakeReply.Stream(pieces) with { IsEnded = true }
            : FakeGateway.Healthy(request));
        using var shell = new Shell();
        var path = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "backup.db");
        var result = shell.Run("$null = Connect-KvCluster $a; $null = Save-KvSnapshot $b", gateway.Url, path);
        Assert.Equal(reason is null, File.Exists(path));
        Assert.Equal(reason is null ? null : KvErrorId.Protocol, result.Errors.Count == 0 ? null : result.ErrorId);
        Assert.True(reason is null || result.Errors.Single().Exception.Message.Contains(reason, StringComparison.Ordinal));
        Assert.Equal(reason is null ? 1 : 0, Directory.GetFiles(Path.GetDirectoryName(path)!).Length);
    }

    [Fact]
    public async Task A_member_that_falls_silent_is_given_up()
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/maintenance/snapshot"
            ? FakeReply.Stream("{\"result\":{\"remaining_bytes\":\"100\",\"blob\":\"AAAA\"}}")
            : FakeGateway.Healthy(request));
        using var shell = new Shell();
        var path = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "backup.db");
        Assert.Equal(KvErrorId.Timeout, shell.Run("$null = Connect-KvCluster $a; Save-KvSnapshot $b -TimeoutSec 1", gateway.Url, path).ErrorId);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(path)!));
    }
}
