using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class HelpCommand() : CtlCommand("help", "Shows the help of a command.", "[command]")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override Task RunAsync(Invocation run)
    {
        var root = CommandTree.Create(new GlobalFlags(), []);
        HelpText.Write(root, Application.Parse(root, run.Words).CommandResult.Command, run.Output);
        return Task.CompletedTask;
    }
}

internal sealed class OptionsCommand() : CtlCommand("options", "Shows the flags that all commands take.")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override Task RunAsync(Invocation run)
    {
        HelpText.WriteGlobal(CommandTree.Create(new GlobalFlags(), []), run.Output);
        return Task.CompletedTask;
    }
}
