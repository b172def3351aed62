using System;
using System.ComponentModel;
using System.Diagnostics;

namespace Kv.PowerShell.Local;

/// <summary>Kills a process together with all its descendants.</summary>
internal static class ProcessTree
{
    private const int TaskkillMillisecondsMax = 10_000;

    /// <summary>Process.Kill(bool), which .NET Standard 2.0 and Windows PowerShell lack.</summary>
    private static readonly Action<Process, bool>? KillTree = (Action<Process, bool>?)typeof(Process)
        .GetMethod(nameof(Process.Kill), [typeof(bool)])?.CreateDelegate(typeof(Action<Process, bool>));

    public static void Kill(Process root)
    {
        try
        {
            if (KillTree is null)
            {
                KillWithTaskkill(root, ProgramPath.OfWindows("taskkill"));
            }
            else
            {
                KillTree(root, true);
            }
        }
        catch (Exception problem) when (
            problem is InvalidOperationException or Win32Exception or AggregateException)
        {
            // The program has ended, or belongs to another user.
        }
    }

    /// <summary>Waits for taskkill, because it finds the descendants only while the root runs.</summary>
    public static void KillWithTaskkill(Process root, string taskkill)
    {
        if (root.HasExited)
        {
            return;
        }

        using var killer = Process.Start(
            new ProcessStartInfo(taskkill, FormattableString.Invariant($"/PID {root.Id} /T /F"))
            {
                UseShellExecute = false,
                CreateNoWindow = true,
            });
        killer.WaitForExit(TaskkillMillisecondsMax);
    }
}
