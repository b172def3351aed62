using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using Kv.Common.Platform.Programs;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>A process on Linux that kills the programs of a block if the shell dies before this object is
/// disposed. It notices the death because its input ends.</summary>
/// <remarks>The programs have lost their parent by then. So the watchdog finds them by a variable that they
/// inherit, and also gets the ids of the running programs, which may have cleared their variables.</remarks>
internal sealed class ShellWatchdog : IDisposable
{
    /// <summary>Suspends each process before it looks for children, so that none starts unnoticed. The /proc
    /// of another namespace has other ids.</summary>
    private const string Script = """
        trap '' HUP INT QUIT TERM TSTP
        exec 2>/dev/null
        read -r variable
        while read -r line; do
          [ "$line" != end ] || exit
          programs=$line
        done
        read -r own rest </proc/self/stat
        [ "$own" = $$ ] || exit
        search() { printf '%s\n' /proc/[0-9]*/$1 | xargs grep -lsE "$2" | cut -d/ -f3; }
        found=none rounds=0 before=
        while [ "$found" != "$before" ] && [ $((rounds += 1)) -le 100 ]; do
          before=$found
          for id in $programs $(search environ "$variable=") $(search status "^PPid:.($found)$"); do
            case "|$found|" in *"|$id|"*) ;; *) kill -STOP $id; found="$found|$id" all="$all $id" ;; esac
          done
        done
        kill -KILL $all
        """;

    private readonly string _variable = $"KV_BLOCK_{Guid.NewGuid():N}";
    private readonly Process _process;
    private string _programs = "";

    /// <exception cref="System.ComponentModel.Win32Exception">The machine has no /bin/sh.</exception>
    public ShellWatchdog()
    {
        var start = HelperShell.Prepare(Script);
        start.RedirectStandardError = true;
        if (ProgramPath.Find("setsid") is { } setsid)
        {
            // The watchdog then also survives a SIGKILL for the shell's whole process group.
            (start.FileName, start.Arguments) = (setsid, $"{start.FileName} {start.Arguments}");
        }

        _process = Process.Start(start);
        Send(_variable);
        Environment.SetEnvironmentVariable(_variable, "1");
    }

    /// <summary>Replaces the ids of the programs that the block is running.</summary>
    public void Watch(IEnumerable<int> ids)
    {
        var programs = string.Join(" ", ids.Where(IsChild));
        if (programs != _programs)
        {
            Send(_programs = programs);
        }
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(_variable, null);
        Send("end");
        _process.StandardInput.BaseStream.Dispose();
        _process.Dispose();
    }

    /// <summary>A pipeline can outlast its program, whose id may then belong to another process.</summary>
    private static bool IsChild(int id)
    {
        try
        {
            using var shell = Process.GetCurrentProcess();
            return File.ReadLines($"/proc/{id}/status").Contains($"PPid:\t{shell.Id}");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Send(string line)
    {
        try
        {
            var bytes = System.Text.Encoding.ASCII.GetBytes($"{line}\n");
            _process.StandardInput.BaseStream.Write(bytes, 0, bytes.Length);
            _process.StandardInput.BaseStream.Flush();
        }
        catch (IOException)
        {
            // The watchdog was killed. The shell still stops the block when the lock is lost.
        }
    }
}
