using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Bench.Http2;
using Bench.Loads;
using Harness;
using Kv.Node.Protos;

namespace Bench.Servers;

/// <summary>A measured server process with its resource usage.</summary>
internal sealed partial class Server(string program, string folder, IPEndPoint client, string[] arguments) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private ServerProcess? _process;

    public IPEndPoint Client => client;

    /// <summary>The CPU time it has used so far.</summary>
    public TimeSpan CpuTime
    {
        get
        {
            // Selects the CPU clock of another process (clock_getcpuclockid).
            const int Process = 2;
            Span<long> time = stackalloc long[2];
            return clock_gettime(~_process!.Pid << 3 | Process, ref time[0]) == 0
                ? TimeSpan.FromSeconds(time[0]) + TimeSpan.FromMicroseconds(time[1] / 1000.0)
                : throw new InvalidOperationException($"{program} has exited:\n{_process.Log}");
        }
    }

    /// <summary>The log if the server has exited unexpectedly; otherwise null.</summary>
    public string? LogOfEnded => _process?.HasExited == true ? _process.Log : null;

    /// <summary>The current resident memory.</summary>
    public long ResidentBytes => 1024 * FigureOf("status", "VmRSS:");

    /// <summary>The resident memory without mapped files, such as the program, which the system can drop and
    /// read again.</summary>
    public long PrivateBytes => 1024 * FigureOf("status", "RssAnon:");

    /// <summary>The largest resident memory since the start.</summary>
    public long PeakBytes => 1024 * FigureOf("status", "VmHWM:");

    /// <summary>The bytes that it has sent to the disk.</summary>
    public long WrittenBytes => FigureOf("io", "write_bytes:");

    /// <summary>The disk usage of its files.</summary>
    public long DiskBytes
    {
        get
        {
            var start = new System.Diagnostics.ProcessStartInfo("du", ["-s", "--block-size=1", folder]) { RedirectStandardOutput = true };
            using var du = System.Diagnostics.Process.Start(start)!;
            var said = du.StandardOutput.ReadToEnd();
            return long.Parse(said[..said.IndexOf('\t', StringComparison.Ordinal)], CultureInfo.InvariantCulture);
        }
    }

    public void Start() => _process = ServerProcess.Start(program, arguments);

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
            ["--follow-forks", "--output=/dev/null", "--trace=fsync,fdatasync", "--inject=fsync,fdatasync:delay_enter=600s", $"--attach={_process!.Pid}"]);
        tracer.WhenLoggedAsync("attached").GetAwaiter().GetResult();
        return tracer;
    }

    public void Kill() => _process!.Kill();

    /// <summary>Shuts the server down gracefully.</summary>
    public void Stop()
    {
        _process!.Terminate();
        _process.WhenExitedAsync().GetAwaiter().GetResult();
    }

    /// <summary>Waits until the server responds to a linearizable read.</summary>
    public void WaitUntilReady()
    {
        var deadline = DateTime.UtcNow + Patience;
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
                if (_process!.HasExited || DateTime.UtcNow > deadline)
                {
                    throw new InvalidOperationException($"{program} did not start:\n{_process.Log}", e);
                }

                Thread.Sleep(2);
            }
        }
    }

    public void Dispose()
    {
        _process?.Dispose();
        _process = null;
    }

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, ref long time);

    private long FigureOf(string file, string name) => long.Parse(
        File.ReadLines($"/proc/{_process!.Pid}/{file}").First(line => line.StartsWith(name, StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
}
