using System.Text;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;

namespace Kv.Client.Core.Tasks;

/// <summary>The error output of a task's latest failure. It may contain passwords, so it is a
/// secret.</summary>
internal static class TaskOutput
{
    public const string Missing =
        "There is no saved output. Kv keeps only the error output of the latest failure.";

    /// <summary>Returns the operation that makes an output the task's latest one. An output that cannot be
    /// stored must not keep the failure from being recorded, so the operation then deletes the earlier
    /// output.</summary>
    /// <returns>The operation, and why the output is not kept, if it is not.</returns>
    public static async Task<(RequestOp Write, string? Obstacle)> PrepareOutputAsync(
        this TaskStore store, byte[] output, Call call)
    {
        var key = TaskKeys.Output(store.Name);
        var delete = new RequestOp { DeleteRange = new() { Key = key } };
        if (output.Length == 0)
        {
            return (delete, null);
        }

        try
        {
            var secret = new NewSecret { Key = key, Value = output, Type = SecretValues.Bytes };
            var references =
                await new SecretClient(store.Client, call).StoreAsync([secret]).ConfigureAwait(false);
            return (new() { Put = new() { Key = key, Value = references[0] } }, null);
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            return (delete, problem.Message);
        }
    }

    /// <summary>Returns the output as text; empty if no failure has left any.</summary>
    public static async Task<string> ReadOutputAsync(this TaskStore store, Call call)
    {
        if (!(await store.ReadAsync(call).ConfigureAwait(false)).Exists)
        {
            throw store.Missing();
        }

        var secrets = new SecretClient(store.Client, call);
        var found = await secrets.FindAsync([TaskKeys.Output(store.Name)]).ConfigureAwait(false);
        return Encoding.UTF8.GetString(found[0].Value);
    }
}
