using Harness;
using Xunit;

namespace ServerTests;

/// <summary>All common ways to ask a program for help or its version work, and never start a node.</summary>
public sealed class HelpTests
{
    [Theory]
    [InlineData("kvnode Version: ", "version")]
    [InlineData("kvnode Version: ", "--version")]
    [InlineData("kvnode Version: ", "-version")]
    [InlineData("Usage: kvnode [flags]", "help")]
    [InlineData("Usage: kvnode [flags]", "-h")]
    [InlineData("Usage: kvnode [flags]", "--help")]
    [InlineData("Usage: kvnode snapshot COMMAND", "help", "snapshot")]
    [InlineData("Usage: kvnode snapshot restore [FILE]", "help", "snapshot", "restore")]
    [InlineData("Usage: kvnode snapshot restore [FILE]", "snapshot", "restore", "-h")]
    [InlineData("Usage: kvnode cluster-key FILE", "cluster-key", "help")]
    [InlineData("Usage: kvnode cluster-key client FILE", "cluster-key", "client", "--help")]
    [InlineData("Usage: kvnode certificate FILE", "certificate", "help")]
    [InlineData("Usage: kvnode init HOST,...", "help", "init")]
    [InlineData("Usage: kvnode check", "help", "check")]
    [InlineData("Usage: kvnode replay DIR", "help", "replay")]
    [InlineData("Usage: kvnode salvage DIR", "salvage", "--help")]
    [InlineData("Usage: kvnode reset-password DIR", "reset-password", "--help")]
    public async Task Help_and_version_answer_to_every_usual_form(string expected, params string[] arguments) =>
        Assert.Contains(expected, await Command.RunAsync(Tools.KvNode, arguments), StringComparison.Ordinal);

    [Theory]
    [InlineData("start")]
    [InlineData("help", "start")]
    public async Task An_unknown_command_is_called_so(params string[] arguments)
    {
        var refused = await Command.TryAsync(Tools.KvNode, arguments);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("unknown command \"start\"; kvnode --help lists the commands", refused.Error, StringComparison.Ordinal);
    }
}
