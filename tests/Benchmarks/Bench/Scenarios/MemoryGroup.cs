namespace Bench.Scenarios;

/// <summary>A cgroup below that of this process, which limits the heap and the page cache of its processes together.</summary>
internal sealed class MemoryGroup : IDisposable
{
    private readonly string _path;

    public MemoryGroup(long bytes)
    {
        var groups = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':', 3)).ToDictionary(parts => parts[1], parts => parts[2]);
        var isV1 = groups.TryGetValue("memory", out var own);
        _path = $"/sys/fs/cgroup{(isV1 ? "/memory" + own : groups[""])}/kv-load-{Environment.ProcessId}";
        Directory.CreateDirectory(_path);
        var limit = Path.Combine(_path, isV1 ? "memory.limit_in_bytes" : "memory.max");
        if (!File.Exists(limit))
        {
            Dispose();
            throw new IOException("this cgroup does not delegate the memory controller: run `echo $$ > /sys/fs/cgroup/cgroup.procs` first");
        }

        File.WriteAllText(limit, $"{bytes}");
    }

    /// <summary>Starts a program in the group.</summary>
    public string[] Launcher => ["sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", Path.Combine(_path, "cgroup.procs")];

    public void Dispose() => Directory.Delete(_path);
}
