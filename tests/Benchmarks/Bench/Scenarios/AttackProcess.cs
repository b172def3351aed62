using Harness;

namespace Bench.Scenarios;

/// <summary>A separate process that attacks a node until it is disposed, so that the attacks do not slow down the normal client
/// in this process.</summary>
internal sealed class AttackProcess : IDisposable
{
    /// <summary>Runs all attacks at the same time, with many idle connections.</summary>
    public const string Everything = "everything";

    /// <summary>The output when the attacks have started.</summary>
    public const string Begun = "attacking";

    private readonly ServerProcess _process;

    private AttackProcess(ServerProcess process) => _process = process;

    /// <summary>The attackers' CPU time so far.</summary>
    public TimeSpan ProcessorTime => _process.ProcessorTime;

    /// <summary>Starts an attack by its name. It exits on its own after this number of seconds.</summary>
    /// <param name="practice">A node that is attacked first for <see cref="HostileMix.WarmUpTime"/>.</param>
    public static async Task<AttackProcess> StartAsync(
        LoadNode node, int seconds, string name, string port = "clients", LoadNode? practice = null)
    {
        string[] first = practice is null ? [] : [practice.Url, practice.PeerUrl];
        var process = ServerProcess.Start(
            Path.Combine(AppContext.BaseDirectory, "Bench"),
            ["load", "attack", $"{seconds}", $"{Attackers.Pause.TotalMilliseconds}", node.Url, node.PeerUrl, name, port, .. first]);
        while (!process.Log.Contains(Begun, StringComparison.Ordinal))
        {
            if (process.HasExited)
            {
                throw new InvalidOperationException($"the attack process exited:\n{process.Log}");
            }

            await Task.Delay(50);
        }

        return new AttackProcess(process);
    }

    public void Dispose() => _process.Dispose();
}
