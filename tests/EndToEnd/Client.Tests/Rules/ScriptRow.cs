using System.Management.Automation.Language;

namespace Kv.Client.Tests.Rules;

/// <summary>A script for the module or the drive. Its last command is the one that writes.</summary>
internal sealed record ScriptRow(string Surface, string Text, Effect Effect) : Row(Surface, Text, Effect)
{
    public override string Command
    {
        get
        {
            var last = (PipelineAst)Parser.ParseInput(Text, out _, out _).EndBlock.Statements[^1];
            return ((CommandAst)last.PipelineElements[^1]).GetCommandName();
        }
    }

    public override async Task<Reply> RunAsync(RuleCluster cluster, Scene scene, Trial trial)
    {
        var file = Path.Combine(cluster.Directory, scene.Id + ".json");
        await File.WriteAllTextAsync(file, trial.Json);
        Dictionary<string, object> variables = new()
        {
            ["app"] = scene.App,
            ["copy"] = scene.Copy,
            ["past"] = scene.Past,
            ["deployed"] = scene.Deployed,
            ["lease"] = scene.Lease.Id,
            ["freeLock"] = scene.FreeLock,
            ["ownedLock"] = scene.OwnedLock,
            ["newTask"] = scene.NewTask,
            ["suspendedTask"] = scene.SuspendedTask,
            ["finishedTask"] = scene.FinishedTask,
            ["file"] = file,
            ["plan"] = Path.ChangeExtension(file, "plan"),
            ["csv"] = Scene.Settings.Select(one => $"{scene.App}/{one.Key},{one.Value}").Prepend("Key,Value")
                .ToArray(),
        };
        var command = trial.HasComment ? $"{Text} -Comment {Scene.Comment}" : Text;
        cluster.RelayOf(Surface).Arm(scene, trial);
        return await cluster.HostOf(Surface).RunAsync(trial.User, trial.Script(command), variables);
    }
}
