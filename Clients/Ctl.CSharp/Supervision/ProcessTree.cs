using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Ctl.Supervision;

/// <summary>The descendants of the current process, which adopts their orphans.</summary>
[SupportedOSPlatform("linux")]
internal sealed partial class ProcessTree : IDisposable
{
    private const int SigKill = 9;
    private const int NoHang = 1;
    private const int SetChildSubreaper = 36;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Children that are older than the tree, such as those of a shell that kvctl has
    /// replaced.</summary>
    private readonly int[] _strangers;

    private ProcessTree(int[] strangers) => _strangers = strangers;

    /// <summary>A child that .NET has started, and a task that completes when that child has ended.</summary>
    public (int Id, Task Exit)? Program { get; set; }

    public static ProcessTree Adopt()
    {
        // If an emulator refuses this, the tree still has the descendants whose parents are alive.
        _ = SetProcessFlag(SetChildSubreaper, 1, 0, 0, 0);
        var children = ReadProcesses().Where(process => process.Parent == Environment.ProcessId);
        return new([.. children.Select(process => process.Id)]);
    }

    public void Dispose() => _ = SetProcessFlag(SetChildSubreaper, 0, 0, 0, 0);

    /// <summary>Waits until all descendants have ended, and kills those that remain at a deadline.</summary>
    /// <exception cref="CtlException">Some processes cannot be ended.</exception>
    public async Task EndAsync(Task deadline)
    {
        var killing = new Stopwatch();
        while (Find() is { Count: > 0 } left)
        {
            if (deadline.IsCompleted)
            {
                killing.Start();
                left.ForEach(id => _ = ProgramSignals.Kill(id, SigKill));
            }

            if (killing.Elapsed >= Supervisor.KillLimit)
            {
                throw new CtlException(
                    ExitCode.Error, $"cannot stop these processes of the program: {string.Join(' ', left)}");
            }

            await Task.Delay(PollInterval);
            Reap(left);
        }
    }

    /// <summary>Sends SIGTERM to descendants.</summary>
    public void Terminate(Unreached who) => Find()
        .FindAll(id => who == Unreached.All || GroupOf(id) != GroupOf(0))
        .ForEach(id => _ = ProgramSignals.Kill(id, ProgramSignals.Terminate));

    /// <summary>Removes the adopted processes that have ended.</summary>
    public void ReapOrphans() => Reap(Find());

    private static IEnumerable<(int Id, int Parent)> ReadProcesses()
    {
        // The /proc of another namespace has other ids.
        if (new DirectoryInfo("/proc/self").LinkTarget != $"{Environment.ProcessId}")
        {
            yield break;
        }

        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), out var id) && ReadParent(folder) is { } parent)
            {
                yield return (id, parent);
            }
        }
    }

    private static int? ReadParent(string folder)
    {
        try
        {
            // For example, "812 (a name) S 77 ...". The name may contain any character.
            var status = File.ReadAllText($"{folder}/stat");
            return status[(status.LastIndexOf(')') + 1)..].Split(' ', 4) is [_, _, var parent, _]
                ? int.Parse(parent, CultureInfo.InvariantCulture)
                : null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or is hidden.
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "getpgid")]
    private static partial int GroupOf(int id);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int SetProcessFlag(int option, nint value, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static partial int Wait(int id, nint status, int options);

    /// <summary>Returns parents before their children, so that a script gets a signal before it can start its
    /// next command.</summary>
    private List<int> Find()
    {
        var children = ReadProcesses().ToLookup(process => process.Parent, process => process.Id);
        int[] running = Program is { Exit.IsCompleted: false, Id: var id } ? [id] : [];
        List<int> found = [.. children[Environment.ProcessId].Except(_strangers).Union(running)];
        var known = found.ToHashSet();
        for (var at = 0; at < found.Count; at++)
        {
            found.AddRange(children[found[at]].Where(known.Add));
        }

        return found;
    }

    /// <summary>.NET needs the exit code of the program, and reaps no other process.</summary>
    private void Reap(List<int> ids)
    {
        foreach (var id in ids.Where(id => id != Program?.Id))
        {
            _ = Wait(id, 0, NoHang);
        }
    }
}
