using Kv.Client.Core.Text;

namespace Kv.Client.Core.Tasks;

/// <summary>The environment variables from which the program of a task learns about its run.</summary>
internal static class TaskVariables
{
    public static Dictionary<string, string> VariablesOf(this TaskTurn turn, string name) => new()
    {
        ["KV_TASK_NAME"] = name,
        ["KV_TASK_OCCURRENCE"] = TaskTimes.Show(turn.Run.Occurrence),
        ["KV_TASK_ATTEMPT"] = FormattableString.Invariant($"{turn.Run.Attempt}"),
        ["ETCD_LOCK_KEY"] = KvText.Decode(turn.Claim.Row.Key),
    };
}
