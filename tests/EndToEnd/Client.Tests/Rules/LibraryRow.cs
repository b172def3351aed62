using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Rules;

/// <summary>A call of Kv.Client. It may return false for a condition that does not hold.</summary>
internal sealed record LibraryRow(
    string Text, Effect Effect, Func<IKvClient, Scene, KvChangeOptions, Task> Call)
    : Row("Kv.Client", Text, Effect)
{
    public override string Command => Regex.Match(Text, @"kv\.(\w+)").Groups[1].Value;

    /// <summary>The compiler refuses a comment for a method without options.</summary>
    public override bool CanTryComment => Text.Contains("options) =>");

    public override async Task<Reply> RunAsync(RuleCluster cluster, Scene scene, Trial trial)
    {
        cluster.RelayOf(Surface).Arm(scene, trial);
        var options = new KvChangeOptions { Comment = trial.HasComment ? Scene.Comment : null };
        try
        {
            var calling = Call(cluster.ClientOf(Surface, trial.User), scene, options);
            await calling;
            var isDone = calling switch
            {
                Task<bool> attempt => await attempt,
                Task<KvTransactionResult> transaction => (await transaction).Succeeded,
                _ => true,
            };
            return isDone ? new(Error: null) : new("The condition is false.") { Continues = true };
        }
        catch (KvException problem)
        {
            return new(problem.Message);
        }
    }
}
