// Tests the texts from machines that tests/EndToEnd/Remoting does not produce.

using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace PSModule.Tests.Clusters;

public sealed class MachineTextTests
{
    [Fact]
    public void The_steps_of_a_signed_module_form_a_valid_script()
    {
        const string signature =
            "\r\n# SIG # Begin signature block\r\n# MIIF\r\n# SIG # End signature block\r\n";
        var folder = Directory.CreateDirectory(Hosting.TestPaths.NewFolder()).FullName;
        var files = Directory.GetFiles(ServiceFiles.PathOf(""), "*.ps1");
        foreach (var file in files)
        {
            var signed = Path.Combine(folder, Path.GetFileName(file));
            File.WriteAllText(signed, File.ReadAllText(file) + signature);
        }

        var script = ServiceFiles.JoinSteps(folder);

        System.Management.Automation.Language.Parser.ParseInput(script, out _, out var errors);
        Assert.Empty(errors);
        Assert.Contains("function Step-Install ", script, StringComparison.Ordinal);
        Assert.EndsWith("\nInvoke-Step", script, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/mnt/kv/", "/mnt/kv-new")]
    [InlineData(@"\\files\share\kv-20260101-120000", @"\\files\share\kv-new")]
    [InlineData("s3://bucket", "s3://bucket/kv-new")]
    [InlineData("s3://bucket/kv?endpoint=https://s3.example/", "s3://bucket/kv-new?endpoint=https://s3.example/")]
    public void A_restored_cluster_backs_up_next_to_the_old_one(string old, string next) => Assert.Equal(next, BackupTarget.After(old, "new"));

    [Theory]
    [InlineData("stderr,/var/kv.log # both")]
    [InlineData("[stderr, '/var/kv.log']")]
    [InlineData("\n  - default\n  # the file\n  - \"/var/kv.log\"")]
    public void Log_files_are_found_in_every_form_of_a_list(string value) =>
        Assert.Equal(["/var/kv.log"], new SettingsText($"log-outputs: {value}\nhost: a\n").LogFiles);

    [Fact]
    public void Lines_in_another_format_stay_with_the_line_before_them()
    {
        var entries = LogText.Parse("a", "2026-12-22T23:57:26.554009Z warn  Kv.Node: slow: 1 s\n   at Main()\n{\"msg\":").ToList();

        Assert.Equal([("warn", "slow: 1 s"), ("", "   at Main()"), ("", "{\"msg\":")], entries.Select(entry => (entry.Level, entry.Message)));
        Assert.All(entries, entry => Assert.Equal(new DateTime(2026, 12, 22, 23, 57, 26, 554, 9), entry.Time.ToUniversalTime()));
    }
}
