using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Rules;

/// <summary>A command line of kvctl. Its variables have the same names as those of the scripts.</summary>
internal sealed record KvctlRow(string Text, Effect Effect) : Row("kvctl", Text, Effect)
{
    public string Input { get; init; } = "";

    public override string Command => Regex.Match(Text, "^[a-z]+( [a-z]+)?").Value;

    public override async Task<Reply> RunAsync(RuleCluster cluster, Scene scene, Trial trial)
    {
        var relay = cluster.RelayOf(Surface);
        var newFile = Path.Join(cluster.Directory, "new.txt");
        await File.WriteAllTextAsync(newFile, "new");
        var words = Text.Split(' ').Select(Expand).ToList();
        if (trial.HasComment)
        {
            words.Insert(Command.Split(' ').Length, $"--comment={Scene.Comment}");
        }

        relay.Arm(scene, trial);
        string[] flags = [$"--endpoints={relay.Url}", $"--user={trial.User}:{RuleCluster.Password}"];
        var result = await KvCtl.TryWithInputAsync(Expand(Input), [.. flags, .. words]);
        if (result.ExitCode != 0)
        {
            return new(result.Error);
        }

        return result.Output.StartsWith("FAILURE", StringComparison.Ordinal)
            ? new("The condition is false.") { Continues = true }
            : new(Error: null) { Warnings = result.Error };

        string Expand(string text) => text
            .Replace("$app", scene.App)
            .Replace("$lease", $"{scene.Lease.Id:x}")
            .Replace("$freeLock", scene.FreeLock)
            .Replace("$newFile", newFile)
            .Replace("$newTask", scene.NewTask)
            .Replace("$suspendedTask", scene.SuspendedTask)
            .Replace("$finishedTask", scene.FinishedTask)
            .Replace("$program", Tools.KvCtl);
    }
}
