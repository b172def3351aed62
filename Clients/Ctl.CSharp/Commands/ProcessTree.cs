using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Ctl.Commands;

/// <summary>All descendants of a <see cref="LockGuard"/>.</summary>
/// <param name="programId">The only child that the guard has started.</param>
/// <param name="exit">Completes when that child has ended.</param>
[SupportedOSPlatform("linux")]
internal sealed partial class ProcessTree(int programId, Task exit)
{
    private const int SigKill = 9;
    private const int SigTerm = 15;
    private const int NoHang = 1;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A process of another user, or one that waits for a disk, can outlast SIGKILL.</summary>
    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(10);

    /// <summary>Sends SIGTERM to all descendants, and SIGKILL to those that remain after a time.</summary>
    /// <exception cref="CtlException">Some processes cannot be ended.</exception>
    public async Task EndAsync(TimeSpan grace)
    {
        var clock = Stopwatch.StartNew();
        Terminate();
        while (Find() is { Count: > 0 } left)
        {
            if (clock.Elapsed >= grace)
            {
                left.ForEach(id => _ = Kill(id, SigKill));
            }

            if (clock.Elapsed >= grace + KillLimit)
            {
                throw new CtlException(
                    ExitCode.Error, $"cannot stop these processes of the lock: {string.Join(' ', left)}");
            }

            await Task.Delay(PollInterval);
            Reap(left);
        }
    }

    /// <summary>Sends SIGTERM to all descendants.</summary>
    public void Terminate() => Find().ForEach(id => _ = Kill(id, SigTerm));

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

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int id, int signal);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    private static partial int Wait(int id, nint status, int options);

    /// <summary>Returns parents before their children, so that a script gets a signal before it can start its
    /// next command.</summary>
    private List<int> Find()
    {
        var children = ReadProcesses().ToLookup(process => process.Parent, process => process.Id);
        List<int> found = [.. children[Environment.ProcessId].Union(exit.IsCompleted ? [] : [programId])];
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
        foreach (var id in ids.Where(id => id != programId))
        {
            _ = Wait(id, 0, NoHang);
        }
    }
}
