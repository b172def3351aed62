using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Deployment.Tests.Rollouts;

public sealed class LeftoversTests : RolloutTestBase
{
    private static readonly string[] Paths = ["/data/old-1", "/anna's log/old-2"];
    private static readonly string[] BackupKeys = ["/etc/kvnode/backup.key"];

    public LeftoversTests()
    {
        Cluster["c"].Steps["ListLeftovers"] = _ => new { Paths, BackupKeys };
        Cluster["c"].Steps["ListOldData"] = _ => new { Paths };
    }

    [Theory]
    [InlineData("linux-x64", @"rm -rf '/data/old-1' '/anna'\''s log/old-2'")]
    [InlineData("win-x64", "Remove-Item -Recurse -Force -LiteralPath '/data/old-1', '/anna''s log/old-2'")]
    public void A_removal_shows_one_command_for_all_data_and_another_for_the_backup_keys(
        string system, string command)
    {
        Cluster.System = system;
        Remove("abc", "c");
        Assert.Equal("RemoveSettings c; ListLeftovers c", Cluster.History("RemoveSettings", "List"));
        Assert.EndsWith($"\n  {command}", Cluster.Lines[1]);
        Assert.Matches("(?s)^c: backup keys.*keep a copy.* '/etc/kvnode/backup.key'$", Cluster.Lines[2]);
    }

    [Theory]
    [InlineData(false, "c: data, settings and keys remain in /data/old-1, /anna's log/old-2. .* -RemoveData")]
    [InlineData(true, "(?s)c: unencrypted data or secrets remain.*rm -rf '/data/old-1'")]
    public void An_uninstallation_advises_RemoveData_only_while_settings_exist(bool removesData, string text)
    {
        Cluster.Run("abc", facts => RemovalPlan.Uninstall(facts, removesData));
        Assert.Matches(text, Cluster.Lines[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovery_lists_all_old_data_after_the_cluster_is_complete(bool isSalvage)
    {
        Recover(isSalvage);
        Assert.Equal("Record c; ListOldData c", Cluster.History("Record c", "List"));
        Assert.Matches("(?s)^c: unencrypted old data.*rm -rf '/data/old-1' '/anna", Cluster.Lines[^1]);
    }

    [Fact]
    public void A_failed_recovery_names_the_old_data_but_does_not_advise_deleting_it()
    {
        (Cluster.WaitsForever, Cluster["c"].IsReady) = (false, false);
        Assert.Throws<RefusalException>(() => Recover(isSalvage: false));
        Assert.Equal(["c: the old data is in /data/old-3."], Cluster.Lines);
    }

    [Fact]
    public void A_recovery_succeeds_with_a_warning_if_the_old_data_cannot_be_listed()
    {
        Cluster["c"].Steps["ListOldData"] = _ =>
            throw new KvNodeException(KvErrorId.MachineFailed, ErrorCategory.ReadError, "c: I/O error.");
        Assert.NotNull(Recover(isSalvage: false).Cluster);
        Assert.EndsWith("Look in /data, /log and /etc/kvnode.", Assert.Single(Cluster.Warnings));
    }

    private Rollout Recover(bool isSalvage) => Apply("abc", all =>
    [
        isSalvage ? new Step.Salvage(all[2], "old-3", 1) : new Step.SetAside([all[2]], "old-3"),
        new Step.Complete(all, []),
    ]);
}
