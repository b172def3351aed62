using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.Versioning;

namespace Kv.Ctl.Supervision;

/// <summary>Sends signals from the guard's process to its program.</summary>
/// <param name="exit">Completes when the program has ended.</param>
[SupportedOSPlatform("linux")]
internal sealed class GuardSignals(int program, Task exit)
{
    /// <summary>The guard's own copy of a signal for the whole group arrives within this time.</summary>
    private static readonly TimeSpan GroupDelay = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan GroupWindow = TimeSpan.FromSeconds(1);

    /// <summary>When the guard has last received each signal.</summary>
    private static readonly ConcurrentDictionary<int, long> Received = [];

    public static void NoteReceived(int signal) => Received[signal] = Stopwatch.GetTimestamp();

    /// <summary>Passes on a signal that kvctl has received. The guard is in the program's group, so if the
    /// guard has received it too, then so has the program.</summary>
    public void PassOn(int signal)
    {
        Thread.Sleep(GroupDelay);
        var hasIt =
            Received.TryGetValue(signal, out var time) && Stopwatch.GetElapsedTime(time) <= GroupWindow;
        if (!hasIt && !exit.IsCompleted)
        {
            _ = ProgramSignals.Kill(program, signal);
        }
    }
}
