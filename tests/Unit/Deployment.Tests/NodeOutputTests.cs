namespace Deployment.Tests;

public sealed class NodeOutputTests
{
    [Fact]
    public void A_program_without_output_gives_no_answer() =>
        Assert.Null(NodeOutput.Check(["Killed"]).Backup);
}
