// Tests local nodes that are no longer members, and Remove-KvNode.

using Harness;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

[Collection(NodeFixture.Name)]
[Trait("Tier", "faults")]
public sealed class NodeRemovalTests : IDisposable
{
    private readonly Shell _shell = new();
    private readonly string _folder = TestPaths.NewFolder();
    private readonly NodeFixture _others;

    public NodeRemovalTests(NodeFixture others)
    {
        _others = others;
        _shell.Run("$env:KVNODE = $a; $ConfirmPreference = 'None'; New-KvCluster swap -Count 3 -Path $b", TestPaths.NodeProgram, _folder).WithoutErrors();
    }

    public void Dispose()
    {
        _shell.Run("Get-KvNode swap-* | Stop-KvNode -Force");
        _shell.Dispose();
    }

    [Fact]
    public async Task A_cluster_with_a_replaced_member_restarts_and_is_restored()
    {
        Run("Start-KvNode swap-*; Stop-KvNode swap-n1; Connect-KvCluster; Set-KvKey kept yes");
        await Eventually.Holds(() => _shell.Run("Remove-KvMember swap-n1").Errors.Count == 0, "the member is removed");
        Assert.Equal(["swap-n1 Removed", "swap-n2 Running", "swap-n3 Running"], States());
        Assert.Empty(Run("Add-KvClusterNode swap | Start-KvNode; Connect-KvCluster").Warnings);

        // Without this file, it is as if another program had removed the member: the node finds out when it starts.
        File.Delete(Path.Combine(_folder, "swap-n1.removed"));
        var restart = Run("(Get-KvNode swap-* | Restart-KvNode -PassThru).Name");
        Assert.Equal(["swap-n2", "swap-n3", "swap-n4"], restart.As<string>());
        Assert.StartsWith("Skipping swap-n1", Assert.Single(restart.Warnings));
        Assert.Equal("swap-n1 Removed", States()[0]);
        Assert.StartsWith("Skipping swap-n1", Assert.Single(Run("Start-KvNode swap-*").Warnings));

        Run("Save-KvSnapshot $a/saved.db; Stop-KvNode swap-* -Force; Remove-KvNode swap-n1");
        Assert.Empty(Directory.GetFileSystemEntries(_folder, "swap-n1*"));
        Run("Get-KvNode swap-* | Restore-KvSnapshot $a/saved.db -Force -PassThru | Start-KvNode; Connect-KvCluster");

        // The data of a member must stay if another cluster says that it is none.
        Assert.Equal(
            KvErrorId.ClusterMismatch, _shell.Run("Remove-KvNode swap-n2 -Connection (Connect-KvCluster $a -NoDefault)", _others.Endpoints[0]).ErrorId);
        Run("Remove-KvNode swap-n2");
        Assert.Equal(["swap-n3", "swap-n4", "yes"], Run("(Get-KvKey kept).Value; (Get-KvMember).Name").As<string>().Order());
        Assert.Empty(Directory.GetFileSystemEntries(_folder, "swap-n2.kv"));

        Assert.Equal(KvErrorId.EndpointUnavailable, _shell.Run("Stop-KvNode swap-* -Force; Remove-KvNode swap-n3").ErrorId);
        Assert.Equal(["swap-n3 Stopped", "swap-n4 Stopped"], States());
        Assert.True(Directory.Exists(Path.Combine(_folder, "swap-n3.kv")));
    }

    [Fact]
    public void A_cluster_that_never_started_shrinks_but_keeps_a_node()
    {
        Run("Remove-KvNode swap-n1 -WhatIf");
        Assert.Contains("Use Remove-KvCluster", _shell.Run("Remove-KvNode swap-*").Errors[0].Exception.Message);
        Assert.Equal(3, States().Count);

        var left = Run("$gone = Get-KvNode swap-n[12]; $gone | Remove-KvNode; Get-KvNode swap-*").Single<KvNode>();
        Assert.Contains($"swap-n3={left.PeerUrl}", left.Arguments);
        Assert.Equal(KvErrorId.NodeNotFound, _shell.Run("$gone[0] | Start-KvNode").ErrorId);
    }

    private ShellResult Run(string script) => _shell.Run(script, _folder).WithoutErrors();

    private List<string> States() => [.. Run("Get-KvNode swap-*").As<KvNode>().Select(static n => $"{n.Name} {n.State}")];
}
