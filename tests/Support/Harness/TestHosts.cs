using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Harness;

/// <summary>Hosts with their own addresses, from 172.17.8.101 on. They are network namespaces on one bridge; this process has the
/// address 172.17.8.1. Needs root and iproute2.</summary>
internal sealed class TestHosts : IDisposable
{
    public const string BridgeAddress = "172.17.8.1";

    private static int _made;

    /// <summary>Unique, because the kernel removes links asynchronously.</summary>
    private readonly string _id = $"kv{Environment.ProcessId % 100_000}x{Interlocked.Increment(ref _made)}";
    private readonly string[] _names;

    private TestHosts(int count) => _names = [.. Enumerable.Range(1, count).Select(i => $"{_id}-{i}")];

    public static async Task<TestHosts> MakeAsync(int count)
    {
        RemoveLeft();
        var hosts = new TestHosts(count);
        try
        {
            await IpAsync("link", "add", hosts._id, "type", "bridge");
            await IpAsync("addr", "add", $"{BridgeAddress}/24", "dev", hosts._id);
            await IpAsync("link", "set", hosts._id, "up");
            for (var i = 0; i < count; i++)
            {
                var (name, inside, outside) = (hosts._names[i], $"{hosts._id}i{i}", $"{hosts._id}o{i}");
                await IpAsync("netns", "add", name);
                await IpAsync("link", "add", outside, "type", "veth", "peer", "name", inside);
                await IpAsync("link", "set", inside, "netns", name);
                await IpAsync("link", "set", outside, "master", hosts._id, "up");
                await IpAsync("-n", name, "addr", "add", $"{AddressOf(i)}/24", "dev", inside);
                await IpAsync("-n", name, "link", "set", "lo", "up");
                await IpAsync("-n", name, "link", "set", inside, "up");
            }
        }
        catch
        {
            hosts.Dispose();
            throw;
        }

        return hosts;
    }

    /// <summary>The bridge that connects the hosts.</summary>
    public string Bridge => _id;

    /// <summary>Connects a host to another bridge.</summary>
    public Task MoveAsync(int host, string bridge) => IpAsync("link", "set", $"{_id}o{host}", "master", bridge);

    /// <summary>Limits the rate of packets to a host, with a queue of 100 ms.</summary>
    public Task ThrottleAsync(int host, int megabitsPerSecond) => Command.RunAsync(
        "/usr/sbin/tc", "qdisc", "add", "dev", $"{_id}o{host}", "root", "tbf", "rate", $"{megabitsPerSecond}mbit", "burst", "32k", "latency", "100ms");

    public Task UnthrottleAsync(int host) => Command.RunAsync("/usr/sbin/tc", "qdisc", "del", "dev", $"{_id}o{host}", "root");

    /// <summary>Removes all interfaces of a host except loopback.</summary>
    public Task CutAsync(int host) => IpAsync("-n", _names[host], "link", "del", $"{_id}i{host}");

    public static string AddressOf(int host) => $"172.17.8.{101 + host}";

    /// <summary>Returns the <see cref="Node.Launcher"/> of a node on a host.</summary>
    public string[] LauncherOf(int host) => ["/usr/sbin/ip", "netns", "exec", _names[host]];

    /// <summary>Starts a program on a host.</summary>
    public ServerProcess Start(int host, string program, string[] arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        ServerProcess.Start("/usr/sbin/ip", ["netns", "exec", _names[host], program, .. arguments], environment);

    /// <summary>Runs a program on a host to completion.</summary>
    public Task<CommandResult> TryAsync(int host, string program, params string[] arguments) =>
        Command.TryAsync("/usr/sbin/ip", ["netns", "exec", _names[host], program, .. arguments]);

    /// <summary>Sets the resolv.conf of a host.</summary>
    public void ResolveWith(int host, string resolver)
    {
        Directory.CreateDirectory($"/etc/netns/{_names[host]}");
        File.WriteAllText($"/etc/netns/{_names[host]}/resolv.conf", resolver);
    }

    public void Dispose()
    {
        foreach (var name in _names)
        {
            Try("netns", "del", name);
            if (Directory.Exists($"/etc/netns/{name}"))
            {
                Directory.Delete($"/etc/netns/{name}", recursive: true);
            }
        }

        Try("link", "del", _id);
    }

    /// <summary>Removes the hosts of killed test runs, which have the same addresses.</summary>
    private static void RemoveLeft()
    {
        foreach (var name in NamesLeft("/run/netns"))
        {
            Try("netns", "del", name);
        }

        foreach (var name in NamesLeft("/sys/class/net"))
        {
            Try("link", "del", name);
        }
    }

    private static IEnumerable<string> NamesLeft(string directory) => Directory.Exists(directory)
        ? Directory.GetFileSystemEntries(directory).Select(path => Path.GetFileName(path)).Where(name =>
            Regex.Match(name, @"^kv(\d+)x\d") is { Success: true } made && !Directory.Exists($"/proc/{made.Groups[1].Value}"))
        : [];

    private static async Task IpAsync(params string[] arguments) => await Command.RunAsync("/usr/sbin/ip", arguments);

    private static void Try(params string[] arguments)
    {
        var start = new ProcessStartInfo("/usr/sbin/ip", arguments) { RedirectStandardError = true };
        using var process = Process.Start(start);
        process?.WaitForExit();
    }
}
