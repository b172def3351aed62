using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Kv.Testing;

/// <summary>A real, empty kvnode on free loopback ports. It ends when it is disposed, or with this process.</summary>
public sealed class KvTestServer : IAsyncDisposable
{
    private const int LogLinesMax = 1000;
    private const int AttemptsMax = 5;

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _log = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-test-").FullName;
    private readonly Process _process;
    private bool _isDisposed;

    private KvTestServer(IEnumerable<string> flags)
    {
        Endpoint = FreeUrl();
        var peer = FreeUrl();
        var start = new ProcessStartInfo(FindDotnet(), [
            Path.Combine(AppContext.BaseDirectory, "kvnode", "kvnode.dll"), "--data-dir", _directory,
            "--listen-client-urls", Endpoint, "--advertise-client-urls", Endpoint,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}", .. flags])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
        };
        // Settings for a real node on this machine, such as its backup, must not apply.
        foreach (var name in start.Environment.Keys.Where(name => name.Split('_')[0].ToUpperInvariant() is "ETCD" or "KV").ToList())
        {
            start.Environment.Remove(name);
        }

        start.Environment["DOTNET_STARTUP_HOOKS"] = typeof(StartupHook).Assembly.Location;
        start.Environment[StartupHook.DirectoryVariable] = _directory;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The URL for any client of etcd.</summary>
    public string Endpoint { get; }

    /// <summary>The connection string for Kv.Client.</summary>
    public string ConnectionString => $"Endpoints={Endpoint}";

    /// <summary>The last 1,000 lines of the server's log.</summary>
    public string Log => string.Join(Environment.NewLine, _log);

    /// <summary>Starts a server, and waits until it is ready.</summary>
    /// <exception cref="InvalidOperationException">The server did not start. The message contains its log.</exception>
    public static Task<KvTestServer> StartAsync(CancellationToken cancellationToken = default) => StartAsync([], cancellationToken);

    /// <inheritdoc cref="StartAsync(CancellationToken)"/>
    /// <param name="flags">More flags of kvnode, such as <c>--max-txn-ops=1000</c>. Do not change its name, URLs or log.</param>
    public static async Task<KvTestServer> StartAsync(IEnumerable<string> flags, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(flags);
        for (var attempt = 1; ; attempt++)
        {
            var server = new KvTestServer(flags);
            Task settled = Task.WhenAny(server._ready.Task, server._process.WaitForExitAsync(cancellationToken));
            await settled.WaitAsync(StartLimit, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (server._ready.Task.IsCompleted)
            {
                return server;
            }

            await server.DisposeAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            // Another program can take a free port before the server does.
            if (attempt == AttemptsMax || !server.Log.Contains("already in use", StringComparison.OrdinalIgnoreCase))
            {
                throw new InvalidOperationException($"kvnode did not start:{Environment.NewLine}{server.Log}");
            }
        }
    }

    /// <summary>Stops the server, and deletes its data.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            _process.Kill();
            await _process.WaitForExitAsync().ConfigureAwait(false);
            _process.Dispose();
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static string FreeUrl()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return $"http://{socket.LocalEndPoint}";
    }

    /// <summary>Prefers the installation that runs the tests, which need not be in the PATH.</summary>
    private static string FindDotnet()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        var own = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../..", name));
        return File.Exists(own) ? own : name;
    }

    private void OnLine(object sender, DataReceivedEventArgs received)
    {
        if (received.Data is not { } line)
        {
            return;
        }

        _log.Enqueue(line);
        if (_log.Count > LogLinesMax)
        {
            _log.TryDequeue(out _);
        }

        if (line.Contains("ready to serve client requests", StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }
}
