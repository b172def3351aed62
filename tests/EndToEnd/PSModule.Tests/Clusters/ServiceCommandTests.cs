// Tests the files of the service under a root folder, and the errors of the installation script.

using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

[Collection("own clusters")]
[Trait("Needs", "linux")]
public sealed class ServiceCommandTests : IDisposable
{
    private readonly Shell _shell = new();
    private readonly string _root = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;

    public void Dispose() => _shell.Dispose();

    [Fact]
    public void It_is_laid_out_and_taken_away_and_the_settings_stay()
    {
        var settings = Path.Combine(Directory.CreateDirectory(TestPaths.NewFolder()).FullName, "n1.yaml");
        File.WriteAllText(settings, "name: n1\n");
        Assert.Empty(_shell.Run("Install-KvService -Root $a -NodePath $b -WhatIf -PassThru", _root, TestPaths.NodeProgram).WithoutErrors().Output);
        Assert.Empty(Directory.GetFileSystemEntries(_root));

        var service = _shell.Run("Install-KvService $c -Root $a -NodePath $b -PassThru", _root, TestPaths.NodeProgram, settings).WithoutErrors().Single<KvService>();
        Assert.True(File.Exists(service.ProgramPath), service.ProgramPath);
        Assert.Equal("name: n1\n", File.ReadAllText(service.ConfigurationPath));
        Assert.Contains("WatchdogSec", File.ReadAllText(Path.Combine(_root, "etc", "systemd", "system", service.Name)));

        _shell.Run("Uninstall-KvService -Root $a -Confirm:$false", _root).WithoutErrors();
        Assert.False(File.Exists(service.ProgramPath));
        Assert.True(File.Exists(service.ConfigurationPath));
    }

    [Fact]
    public void Join_settings_are_installed_with_the_program_behind_a_link()
    {
        var link = File.CreateSymbolicLink(Path.Combine(_root, "kvnode"), TestPaths.NodeProgram).FullName;
        var service = _shell.Run(
            """
            $null = New-KvCluster -HostName a -Tls -Path $a/plan -NodePath $b
            Install-KvService -Join b, a -HostName a -ClusterKeyFile $a/plan/kv.key -Root $a -NodePath $b -PassThru
            """,
            _root, link).WithoutErrors().Single<KvService>();
        Assert.Contains(
            "host: a\njoin: a,b\ncluster-key-file: ", File.ReadAllText(service.ConfigurationPath));
        Assert.Contains("audit-log: auto\n", File.ReadAllText($"{_root}/plan/a/kvnode.yaml"));
        Assert.Equal(File.ReadAllText($"{_root}/plan/a/kv.key"), File.ReadAllText($"{_root}/etc/kvnode/kv.key"));
    }

    [Theory]
    [InlineData("a#1 # the name", "a#1")]
    [InlineData("'a # b'\t# the name", "a # b")]
    [InlineData("'' # none", null)]
    [InlineData("#1", "#1")]
    public void A_comment_is_not_a_part_of_a_variable(string text, string? value)
    {
        File.WriteAllText($"{_root}/a.env", $"ETCD_NAME={text}\r\n");
        Assert.Equal(value, EnvironmentFile.Read($"{_root}/a.env")["name"]);
    }

    [Fact]
    public void A_Windows_path_in_double_quotes_is_refused()
    {
        File.WriteAllText($"{_root}/a.env", """ETCD_WAL_DIR="D:\new\raft" """);
        var refusal = Assert.ThrowsAny<Exception>(() => EnvironmentFile.Read($"{_root}/a.env"));
        Assert.Contains("use single quotes", refusal.Message);
    }

    [Fact]
    public void A_foreign_variable_is_refused_without_its_value()
    {
        File.WriteAllText($"{_root}/a.env", "ETCD_NAME=a\nTOKEN=hidden\n");
        var result = _shell.Run("Install-KvService $a/a.env -Root $a -NodePath $b", _root, TestPaths.NodeProgram);
        Assert.Contains("a.env(2): expected ETCD_", result.Errors[0].ToString());
        Assert.DoesNotContain("hidden", result.Errors[0].ToString());
    }

    [Fact]
    public void What_the_script_says_is_the_error()
    {
        var result = _shell.Run("Install-KvService /no/such.yaml -Root $a -NodePath $b", _root, TestPaths.NodeProgram);
        Assert.Equal(KvErrorId.ServiceFailed, result.ErrorId);
        Assert.Contains("/no/such.yaml", result.Errors[0].ToString());
    }

    /// <summary>Windows PowerShell 5.1 does not have these variables, and the script uses strict mode.</summary>
    [Fact]
    public void The_script_asks_no_variable_that_only_PowerShell_7_has() => Assert.DoesNotMatch(
        @"\$Is(Windows|Linux|MacOS|CoreCLR)\b", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "service", "install-service.ps1")));
}
