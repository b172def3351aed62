namespace Deployment.Tests;

public sealed class NodeOutputTests
{
    private readonly NodeOutput _old = new(new Version(0, 4, 0));

    [Fact]
    public void The_check_of_an_older_release_is_read_from_its_text()
    {
        var report = _old.Check(
        [
            "warning  configuration: unrecognized key \"backup-too\" in check.yaml is ignored",
            "failed   listen on https://0.0.0.0:2379: Address already in use",
            "warning  backup: cannot read s3://b: Access Denied",
            @"ok       data in C:\data: member 1f of cluster 2e, log up to index 7 of term 2",
        ]);

        Assert.Equal(
            ["configuration", "listen", "backup", "data"], report.Checks.Select(check => check.Topic));
        Assert.Equal(("backup-too", "unreadable"), (report.UnknownKeys[0], report.Backup));
    }

    [Fact]
    public void A_program_without_output_gives_no_answer()
    {
        Assert.Null(_old.Check([]).Backup);
        Assert.Null(new NodeOutput(Given.Release).Check(["Killed"]).Backup);
    }
}
