using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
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

    /// <summary>The time after its start in which a program may still install its handlers.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(60);

    /// <summary>When the guard has last received each signal.</summary>
    private static readonly ConcurrentDictionary<int, long> Received = [];

    private readonly long _started = Stopwatch.GetTimestamp();

    public static void NoteReceived(int signal) => Received[signal] = Stopwatch.GetTimestamp();

    /// <summary>Passes on a signal that kvctl has received. The guard is in the program's group, so if the
    /// guard has received it too, then so has the program.</summary>
    public void PassOn(int signal)
    {
        Thread.Sleep(GroupDelay);
        if (!Received.TryGetValue(signal, out var time) || Stopwatch.GetElapsedTime(time) > GroupWindow)
        {
            Send(signal);
        }
    }

    /// <summary>Tells the program to reload. Without a handler the signal would end it, so a program that is
    /// still starting gets the signal later.</summary>
    public async Task ReloadAsync(int signal)
    {
        while (!exit.IsCompleted && !IsExpected(signal) && Stopwatch.GetElapsedTime(_started) < StartTime)
        {
            await Task.Delay(GroupDelay);
        }

        Send(signal);
    }

    private void Send(int signal)
    {
        if (!exit.IsCompleted)
        {
            _ = ProgramSignals.Kill(program, signal);
        }
    }

    /// <summary>Whether the program catches a signal, or blocks it in order to wait for it.</summary>
    private bool IsExpected(int signal)
    {
        try
        {
            return File.ReadLines($"/proc/{program}/status")
                .Select(line => line.Split(':'))
                .Where(field => field is ["SigCgt" or "SigBlk", _])
                .Select(field => ulong.Parse(field[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
                .Any(mask => (mask & (1UL << (signal - 1))) != 0);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or is hidden, so waiting would not help.
            return true;
        }
    }
}
