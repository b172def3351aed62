using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Bench.Http2;
using Bench.Loads;
using Harness;
using Kv.Common.Protos;

namespace Bench.Servers;

/// <summary>A measured server process with its resource usage.</summary>
internal sealed partial class Server(Node node, IPEndPoint client) : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(120);

    public ServerProcess Process => node.Process!;

    public IPEndPoint Client => client;

    /// <summary>The CPU time it has used so far.</summary>
    public TimeSpan CpuTime
    {
        get
        {
            // Selects the CPU clock of another process (clock_getcpuclockid).
            const int OfProcess = 2;
            Span<long> time = stackalloc long[2];
            return clock_gettime(~Process.Pid << 3 | OfProcess, ref time[0]) == 0
                ? TimeSpan.FromSeconds(time[0]) + TimeSpan.FromMicroseconds(time[1] / 1000.0)
                : throw new InvalidOperationException($"{node.Program} has exited:\n{Process.Log}");
        }
    }

    /// <summary>The log if the server has exited unexpectedly; otherwise null.</summary>
    public string? LogOfEnded => node.Process is { HasExited: true } ended ? ended.Log : null;

    /// <summary>The disk usage of its files.</summary>
    public long DiskBytes
    {
        get
        {
            var start = new System.Diagnostics.ProcessStartInfo("du", ["-s", "--block-size=1", node.DataDirectory]) { RedirectStandardOutput = true };
            using var du = System.Diagnostics.Process.Start(start)!;
            var said = du.StandardOutput.ReadToEnd();
            return long.Parse(said[..said.IndexOf('\t', StringComparison.Ordinal)], CultureInfo.InvariantCulture);
        }
    }

    public void Start() => node.Start();

    public bool IsLeader()
    {
        using var poller = new Poller();
        var status = BlockingCall.Ask(poller, poller.Connect(client), Paths.Status, new StatusRequest(), StatusResponse.Parser);
        return status.Leader == status.Header.MemberId;
    }

    /// <summary>Blocks the server's syncs until the result is disposed. Uses strace, because etcd does not call libc.</summary>
    public IDisposable HangSyncs()
    {
        const string Strace = "/usr/bin/strace";
        var tracer = ServerProcess.Start(
            File.Exists(Strace) ? Strace : throw new InvalidOperationException($"{Strace} is missing: apt-get install strace"),
            ["--follow-forks", "--output=/dev/null", "--trace=fsync,fdatasync", "--inject=fsync,fdatasync:delay_enter=600s", $"--attach={Process.Pid}"]);
        tracer.WhenLoggedAsync("attached").GetAwaiter().GetResult();
        return tracer;
    }

    public void Kill() => Process.Kill();

    /// <summary>Shuts the server down gracefully.</summary>
    public void Stop()
    {
        Process.Terminate();
        Process.WhenExitedAsync().GetAwaiter().GetResult();
    }

    /// <summary>Waits until the server responds to a linearizable read.</summary>
    public void WaitUntilReady()
    {
        var deadline = DateTime.UtcNow + TimeLimit;
        while (true)
        {
            try
            {
                using var poller = new Poller();
                BlockingCall.Ask(poller, poller.Connect(client), Paths.Range, new RangeRequest { Key = Text.Of("0") }, RangeResponse.Parser);
                return;
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                if (Process.HasExited || DateTime.UtcNow > deadline)
                {
                    throw new InvalidOperationException($"{node.Program} did not start:\n{Process.Log}", e);
                }

                Thread.Sleep(2);
            }
        }
    }

    public void Dispose() => node.Dispose();

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, ref long time);
}
