// Tests the cmdlets for continuous backups against fake servers and programs. tests/EndToEnd/Pester/Backups.Tests.ps1 uses a real backup.

using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

public sealed class BackupCommandTests : IDisposable
{
    private const string Rows = "{\"header\":{\"revision\":\"4\"},\"kvs\":[{\"key\":\"YXBwL2E=\",\"mod_revision\":\"3\",\"value\":\"b2xk\",\"lease\":\"0\"}],\"count\":\"1\"}";

    private readonly Shell _shell = new();
    private readonly string _folder = TestPaths.NewFolder();

    public void Dispose() => _shell.Dispose();

    [Fact]
    public void Nodes_get_the_destination()
    {
        var local = _shell.Run("$null = $ExecutionContext.SessionState.Path.SetLocation($a); New-KvCluster -Count 1 -Path $b -BackupTo backup", TestPaths.Scratch, _folder).WithoutErrors().Single<KvNode>();
        Assert.Equal(Path.Combine(TestPaths.Scratch, "backup"), BackupOf(local));
        var hosts = _shell.Run("New-KvCluster -HostName x, y, z -Path $a -BackupTo s3://bucket/kv", _folder + "-hosts").WithoutErrors().As<KvNodePlan>();
        Assert.All(hosts, static host => Assert.Contains("ETCD_BACKUP_TO=s3://bucket/kv", File.ReadAllLines(host.EnvironmentFile)));
    }

    [Fact]
    public async Task The_status_has_the_name_of_the_uploader()
    {
        await using var gateway = Gateway("{\"destination\":\"/mnt/b\",\"uploader\":\"a2\",\"latest\":\"2026-12-23T03:50:01.123Z\",\"age\":2.1,\"checked\":\"2026-12-23T00:00:00.000Z\",\"damaged\":2,\"problem\":\"\"}");
        var backup = _shell.Run("$null = Connect-KvCluster $a; Get-KvBackup", gateway.Url).WithoutErrors().Single<KvBackup>();
        Assert.Equal(new DateTime(2026, 12, 23, 3, 50, 1, 123, DateTimeKind.Utc), backup.LatestRestorePoint!.Value.ToUniversalTime());
        Assert.Equal((TimeSpan.FromSeconds(3), "n1", "/mnt/b", ""), (backup.Age, backup.Uploader, backup.Destination, backup.Problem));
        Assert.Equal((new DateTime(2026, 12, 23, 0, 0, 0, DateTimeKind.Utc), 2), (backup.LastCheck!.Value.ToUniversalTime(), backup.DamagedSnapshots));
    }

    [Fact]
    public async Task A_backup_without_a_restore_point_exceeds_every_age_limit()
    {
        await using var gateway = Gateway("{\"destination\":\"/mnt/b\",\"uploader\":\"\",\"latest\":null,\"age\":70,\"problem\":\"the disk is full\"}");
        var backup = _shell.Run("$null = Connect-KvCluster $a; Get-KvBackup", gateway.Url).WithoutErrors().Single<KvBackup>();
        Assert.Equal(TimeSpan.MaxValue, backup.Age);
        Assert.Equal("no restore point yet: the disk is full", backup.ToString());
    }

    [Fact]
    public async Task A_cluster_without_backups_is_an_error_and_so_is_one_that_is_gone()
    {
        var gateway = new FakeGateway(static r => r.Path == "/kv/backup" ? new FakeReply { Status = 404, Body = "404 page not found" } : FakeGateway.Healthy(r));
        var result = _shell.Run("$null = Connect-KvCluster $a; Get-KvBackup", gateway.Url);
        Assert.Equal(KvErrorId.BackupNotFound, result.ErrorId);
        Assert.Contains("etcd never does", result.Errors[0].Exception.Message, StringComparison.Ordinal);
        await gateway.DisposeAsync();
        Assert.Equal(KvErrorId.EndpointUnavailable, _shell.Run("Get-KvBackup").ErrorId);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_backup_is_restored_with_its_time_and_the_warnings_are_shown()
    {
        var program = FakeProgram.Create("echo 'kvnode: warning: using an older snapshot' >&2; echo \"$@\"");
        var result = _shell.Run(
            "Restore-KvSnapshot -From s3://bucket/kv -At 2026-12-22T13:05:00Z -DataDirectory $a -Name n1 -NodePath $b -Confirm:$false -Verbose", _folder, program).WithoutErrors();
        Assert.Contains($"snapshot restore --from=s3://bucket/kv --at=2026-12-22T13:05:00Z --data-dir {_folder} --name n1", result.Verbose);
        Assert.Equal(["using an older snapshot"], result.Warnings);
        Assert.Equal(
            KvErrorId.ParameterConflict,
            _shell.Run("Restore-KvSnapshot -From x -At 2026-12-22 -Revision 3 -DataDirectory $a -NodePath $b -Confirm:$false", _folder, program).ErrorId);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_time_may_end_in_UTC_but_must_not_be_ambiguous()
    {
        const string restore = "try { Restore-KvSnapshot -From x -At $a -DataDirectory $b -NodePath $c -Confirm:$false -Verbose } catch { \"$_\" }";
        var program = FakeProgram.Create("echo \"$@\"");
        Assert.Contains(_shell.Run(restore, "2026-12-11 13:05 UTC", _folder, program).Verbose, static line => line.Contains("--at=2026-12-11T13:05:00Z", StringComparison.Ordinal));
        Assert.Contains("is ambiguous", _shell.Run(restore, "11.12.2026 13:05", _folder, program).Single<string>(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void A_restored_cluster_does_not_continue_the_backup_of_the_old_one()
    {
        var program = FakeProgram.Create("exit 0");
        var backup = Path.Combine(_folder, "backup");
        _shell.Run("$n = New-KvCluster -Count 1 -Path $a -BackupTo $b", Path.Combine(_folder, "c"), backup).WithoutErrors();
        var refused = _shell.Run("$n | Restore-KvSnapshot -From $a -NodePath $b -Confirm:$false", backup, program);
        Assert.Equal(KvErrorId.RestoreFailed, refused.ErrorId);
        Assert.Contains("needs another destination", refused.Errors[0].Exception.Message, StringComparison.Ordinal);
        var node = _shell.Run("$n | Restore-KvSnapshot -From $a -BackupTo $c -NodePath $b -PassThru -Confirm:$false", backup, program, backup + "-2").WithoutErrors().Single<KvNode>();
        Assert.Equal(backup + "-2", BackupOf(node));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Keys_come_from_the_backup_if_the_history_is_compacted()
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/kv/backup"
            ? FakeReply.Json("{\"destination\":\"/mnt/b\",\"latest\":null}")
            : request.Body.Contains("\"revision", StringComparison.Ordinal)
                ? FakeReply.Error(400, 11, "etcdserver: mvcc: required revision has been compacted")
                : FakeGateway.Healthy(request));
        var program = FakeProgram.Create($"[ \"$*\" = 'backup keys /mnt/b --prefix=app/ --revision=4' ] && echo '{Rows}'");
        var review = _shell.Run("$null = Connect-KvCluster $a; Restore-KvKey app/ -Revision 4 -NodePath $b -WhatIf", gateway.Url, program).WithoutErrors();
        Assert.Equal("old", review.Single<KvDifference>().After!.Value);
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("", 2)]
    [InlineData(", incomplete", 1)]
    public async Task Keys_are_not_removed_if_the_backup_may_have_lost_them(string suffix, int differences)
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/kv/range"
            ? FakeReply.Json(Rows.Replace("YXBwL2E=", "YXBwL2I=", StringComparison.Ordinal))
            : FakeGateway.Healthy(request));
        var program = FakeProgram.Create($"[ $6 = --allow-partial ] && echo 'kvnode: read revision 4 of 2026-12-21T10:00:00Z{suffix}' >&2 && echo '{Rows}'");
        var review = _shell.Run("$null = Connect-KvCluster $a; Restore-KvKey app/ -AsOf 2026-12-22 -From /b -AllowPartial -NodePath $b -WhatIf", gateway.Url, program);
        Assert.Equal(differences, review.WithoutErrors().Output.Count);
    }

    private static string? BackupOf(KvNode node) => node.Arguments[Array.IndexOf(node.Arguments, "--backup-to") + 1];

    private static FakeGateway Gateway(string status) => new(request => request.Path switch
    {
        "/kv/backup" => FakeReply.Json(status),
        "/v3/cluster/member/list" => FakeReply.Json($"{{{FakeGateway.Header},\"members\":[{{\"ID\":\"162\",\"name\":\"n1\"}}]}}"),
        _ => FakeGateway.Healthy(request),
    });
}
