using System.Diagnostics;
using Harness;

namespace Torture.Hosts;

/// <summary>Delays packets to hosts. Not every kernel has netem, so packets go through wirefilter: a second bridge is connected
/// to the first one only by two tap devices with the filter between them. A host is slow while it is connected to the second
/// bridge.</summary>
internal sealed class SlowLink : IDisposable
{
    private readonly string _bridge;
    private readonly TestHosts _hosts;
    private readonly Process _switch;
    private readonly Process _filter;

    private SlowLink(TestHosts hosts, string bridge, Process hub, Process filter) =>
        (_hosts, _bridge, _switch, _filter) = (hosts, bridge, hub, filter);

    /// <param name="hosts">The hosts.</param>
    /// <param name="directory">The directory for the filter's sockets.</param>
    /// <param name="name">The name of the second bridge.</param>
    /// <param name="delayMs">The delay in one direction.</param>
    /// <param name="jitterMs">The maximum random variation of the delay.</param>
    public static async Task<SlowLink> MakeAsync(TestHosts hosts, string directory, string name, int delayMs, int jitterMs)
    {
        await IpAsync("link", "add", name, "type", "bridge");
        await IpAsync("link", "set", name, "up");
        foreach (var (tap, bridge) in new[] { (InnerTap(name), name), (OuterTap(name), hosts.Bridge) })
        {
            await IpAsync("tuntap", "add", "dev", tap, "mode", "tap");
            await IpAsync("link", "set", tap, "master", bridge, "up");
        }

        var socket = Path.Combine(directory, $"{name}-hub");
        var hub = Open("/usr/bin/vde_switch", "--hub", "--tap", InnerTap(name), "--sock", socket);
        while (!Directory.Exists(socket) || !File.Exists(Path.Combine(socket, "ctl")))
        {
            if (hub.HasExited)
            {
                throw new InvalidOperationException($"vde_switch failed with exit code {hub.ExitCode}");
            }

            await Task.Delay(20);
        }

        return new SlowLink(
            hosts, name, hub, Open("/usr/bin/wirefilter", "-v", $"{socket}:tap://{OuterTap(name)}", "-d", $"{delayMs}+{jitterMs}"));
    }

    /// <summary>Delays the packets of a host.</summary>
    public Task SlowAsync(int host) => _hosts.MoveAsync(host, _bridge);

    /// <summary>Stops delaying the packets of a host.</summary>
    public Task RestoreAsync(int host) => _hosts.MoveAsync(host, _hosts.Bridge);

    public void Dispose()
    {
        foreach (var process in new[] { _filter, _switch })
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        foreach (var link in new[] { InnerTap(_bridge), OuterTap(_bridge), _bridge })
        {
            using var ip = Process.Start("/usr/sbin/ip", ["link", "del", link]);
            ip.WaitForExit();
        }
    }

    private static string InnerTap(string bridge) => $"{bridge}-in";

    private static string OuterTap(string bridge) => $"{bridge}-out";

    /// <summary>Keeps the standard input open, because both programs exit when it is closed.</summary>
    private static Process Open(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
    }

    private static async Task IpAsync(params string[] arguments) => await Command.RunAsync("/usr/sbin/ip", arguments);
}
