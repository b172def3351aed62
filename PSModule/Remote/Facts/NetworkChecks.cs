using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Remote;

/// <summary>Finds problems with clocks and ports. Each message names the machine and the remedy.</summary>
internal static class NetworkChecks
{
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(5);

    /// <summary>Compares each clock with the median. Slow responses widen the tolerance.</summary>
    public static async Task<IEnumerable<string>> ClocksAsync(IReadOnlyList<Machine> machines)
    {
        var clocks = await Task.WhenAll(machines.Select(async machine =>
        {
            var before = DateTime.UtcNow;
            var time = await machine.ReadClockAsync().ConfigureAwait(false);
            return (Machine: machine, Min: time - DateTime.UtcNow, Max: time - before);
        })).ConfigureAwait(false);
        var median = clocks.OrderBy(clock => clock.Min).ElementAt(clocks.Length / 2);
        return from clock in clocks
               where clock.Min - median.Max > ClockDifferenceMax
                   || median.Min - clock.Max > ClockDifferenceMax
               let seconds = (long)(clock.Min - median.Min).Duration().TotalSeconds
               select $"{clock.Machine}: its clock differs from that of {median.Machine} by {seconds} s. "
                   + "Synchronize the clocks with NTP.";
    }

    /// <summary>Checks that the ports are free, that the machines reach each other's peer port, and this
    /// computer their client port.</summary>
    public static async Task<IEnumerable<string>> PortsAsync(
        IReadOnlyList<Machine> machines, CancellationToken stop)
    {
        var ports = await Task.WhenAll(machines.Select(m => m.ListenAsync())).ConfigureAwait(false);
        var used = machines.Select((m, i) => (m, i)).ToDictionary(pair => pair.m, pair => ports[pair.i]);
        Uri[] peers =
            [.. from m in machines where IsOpen(m, m.Facts.Host.PeerUrl) select m.Facts.Host.PeerUrl];
        var unreachable = await Task.WhenAll(machines.Select(ReachAsync)).ConfigureAwait(false);
        await Task.WhenAll(machines.Select(m => m.StopListeningAsync())).ConfigureAwait(false);
        var taken =
            from machine in machines
            where !machine.Facts.IsRunning
            from port in used[machine]
            select $"{machine}: port {port} is in use. Stop the program that listens there.";
        return taken.Concat(unreachable.SelectMany(found => found));

        // A node that is starting or joining has not opened all of its ports yet.
        bool IsOpen(Machine machine, Uri url) => !machine.Facts.IsRunning || used[machine].Contains(url.Port);

        async Task<IEnumerable<string>> ReachAsync(Machine machine)
        {
            var reasons = await machine.ReachAsync(peers).ConfigureAwait(false);
            var failures = peers.Select((peer, i) => $"it cannot reach {peer.Authority} ({reasons[i]})")
                .Where((_, i) => reasons[i].Length > 0).ToList();
            var url = machine.Facts.ClientUrl;
            if (IsOpen(machine, url) && await ConnectAsync(url, stop).ConfigureAwait(false) is { } reason)
            {
                failures.Add($"this computer cannot reach {url.Authority} ({reason})");
            }

            return failures.Select(failure => $"{machine}: {failure}. Open the port in the firewall, or "
                + "specify other addresses with -HostName.");
        }
    }

    /// <summary>Returns why this computer cannot connect; null if it can.</summary>
    public static async Task<string?> ConnectAsync(Uri url, CancellationToken stop)
    {
        try
        {
            using var socket = await TransportError
                .ConnectAsync(url, new SystemRuntime(), ConnectTimeout, stop)
                .ConfigureAwait(false);
            return null;
        }
        catch (SocketException failure)
        {
            return failure.Message;
        }
    }
}
