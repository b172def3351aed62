using System;
using System.Diagnostics;
using Kv.Common.Platform.Programs;

namespace Kv.PowerShell.Commands;

/// <summary>Makes Windows kill the programs of a block if the shell dies before this object is disposed. The
/// shell itself joins a job object, so that its children are in the job from their first
/// instruction.</summary>
internal sealed class ShellJob : IDisposable
{
    private static readonly object Gate = new();

    /// <summary>A process cannot leave a job, so all blocks share one.</summary>
    private static JobObject? s_job;

    private static int s_blocks;

    /// <exception cref="System.ComponentModel.Win32Exception">Windows refuses the job.</exception>
    public ShellJob()
    {
        lock (Gate)
        {
            if (s_blocks == 0)
            {
                // A service that an earlier block has left running stays behind in the old job.
                if (s_job is null || s_job.ProcessCount > 1)
                {
                    JoinNewJob();
                }

                s_job!.Arm();
            }

            s_blocks++;
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            if (--s_blocks == 0)
            {
                s_job!.Disarm();
            }
        }
    }

    private static void JoinNewJob()
    {
        s_job?.Dispose();
        s_job = null;
        var job = new JobObject();
        using var shell = Process.GetCurrentProcess();
        job.Add(shell.SafeHandle);
        s_job = job;
    }
}
