using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Harness;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Hosting;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Platform;
using Microsoft.Extensions.Logging;

namespace Fuzz.Parsers;

/// <summary>A complete node in this process that receives bytes on its ports. It collects the errors in its log.</summary>
internal sealed class LiveNode : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    private const int SendTimeoutMs = 2_000;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-fuzz-");
    private readonly ErrorLog _log = new();
    private readonly ILoggerFactory _loggers;
    private readonly NodeParts _parts;
    private readonly int[] _ports = Ports.Free(2);

    /// <param name="isAlone">Whether it is the only member. Otherwise it is one of three, the others are not running, and there
    /// is no leader.</param>
    /// <param name="isSecure">Whether its client port uses TLS.</param>
    public LiveNode(bool isAlone, bool isSecure)
    {
        _loggers = LoggerFactory.Create(builder => builder.AddProvider(_log));
        var names = isAlone ? new[] { "n1" } : ["n1", "n2", "n3"];
        var options = new NodeOptions
        {
            Name = "n1",
            DataDir = _directory.FullName,
            ListenClientUrls = [new($"{(isSecure ? "https" : "http")}://127.0.0.1:{_ports[0]}")],
            ClientTls = new TlsOptions { AutoTls = isSecure },
            ListenPeerUrls = [new($"http://127.0.0.1:{_ports[1]}")],
            InitialAdvertisePeerUrls = [new("http://127.0.0.1:1")],
            InitialCluster = [.. names.Select((name, i) => new InitialMember(name, [new($"http://127.0.0.1:{i + 1}")]))],
            EnableV2 = true,
            MaxRequestBytes = 8_192,
        };
        var storage = NodeStorage.OpenAsync(
            options, new NoClusters(), new PhysicalDisk(syncs: false), HostServices.OfProcess, _loggers.CreateLogger("storage"),
            CancellationToken.None).GetAwaiter().GetResult();
        ClusterId = storage.Identity.ClusterId;
        MemberId = storage.Identity.MemberId;
        OtherId = storage.State.Members.Select(member => member.Id).FirstOrDefault(id => id != MemberId);
        _parts = new NodeParts(options, NodeTls.Open(options, _loggers.CreateLogger("tls")), storage, new NodeMetrics(), _loggers);
        using var timeLimit = new CancellationTokenSource(StartTimeout);
        _parts.StartPeersAsync(timeLimit.Token).GetAwaiter().GetResult();
        _parts.Engine.Start();
        if (isAlone)
        {
            _parts.Engine.PublishAsync(timeLimit.Token).GetAwaiter().GetResult();
        }

        _parts.StartClientsAsync(timeLimit.Token).GetAwaiter().GetResult();
    }

    public ulong ClusterId { get; }

    public ulong MemberId { get; }

    /// <summary>The id of another member; 0 if there is none.</summary>
    public ulong OtherId { get; }

    public int ClientPort => _ports[0];

    public int PeerPort => _ports[1];

    /// <summary>Whether the node still works.</summary>
    public bool IsServing => !_parts.Engine.Fault.IsCompleted;

    /// <summary>Returns an error from the log; null if there are no more.</summary>
    public string? TakeError() => _log.Errors.TryDequeue(out var error) ? error : null;

    /// <summary>Sends bytes on a new connection, and returns the response up to the end of the connection or a timeout.</summary>
    /// <param name="port">The port of the node.</param>
    /// <param name="bytes">The bytes to send.</param>
    /// <param name="first">The maximum time until the response begins. Then this side shuts down its direction.</param>
    /// <param name="timeLimit">The maximum time for the rest.</param>
    public static byte[] Exchange(int port, byte[] bytes, TimeSpan first, TimeSpan timeLimit)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, port);
        socket.SendTimeout = SendTimeoutMs;
        using var answer = new MemoryStream();
        var buffer = new byte[8_192];
        try
        {
            socket.Send(bytes);
            if (!socket.Poll(first, SelectMode.SelectRead))
            {
                // The node is waiting for more data.
                socket.Shutdown(SocketShutdown.Send);
            }

            while (socket.Poll(timeLimit, SelectMode.SelectRead) && socket.Receive(buffer) is var count and > 0)
            {
                answer.Write(buffer, 0, count);
            }
        }
        catch (SocketException)
        {
            // The connection was reset, or the response does not end.
        }

        return answer.ToArray();
    }

    /// <summary>Like <see cref="Exchange"/>, but with HTTP/2 over TLS. Closes the sending direction immediately.</summary>
    public static byte[] ExchangeSecurely(int port, byte[] bytes, TimeSpan timeLimit)
    {
        using var client = new TcpClient(IPAddress.Loopback.ToString(), port)
        {
            NoDelay = true,
            SendTimeout = SendTimeoutMs,
            ReceiveTimeout = SendTimeoutMs,
        };
        using var stream = new SslStream(client.GetStream());
        using var answer = new MemoryStream();
        try
        {
            stream.AuthenticateAsClient(new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                ApplicationProtocols = [SslApplicationProtocol.Http2],
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            });
            client.ReceiveTimeout = (int)timeLimit.TotalMilliseconds;
            stream.Write(bytes);
            stream.ShutdownAsync().GetAwaiter().GetResult();
            stream.CopyTo(answer);
        }
        catch (IOException)
        {
            // The connection was reset, or the response does not end.
        }

        return answer.ToArray();
    }

    public void Dispose()
    {
        _parts.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _loggers.Dispose();
        _directory.Delete(recursive: true);
    }

    private sealed class ErrorLog : ILoggerProvider
    {
        public ConcurrentQueue<string> Errors { get; } = new();

        public ILogger CreateLogger(string categoryName) => new Logger(this);

        public void Dispose()
        {
        }

        private sealed class Logger(ErrorLog log) : ILogger
        {
            public IDisposable? BeginScope<TState>(TState state)
                where TState : notnull => null;

            public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

            public void Log<TState>(
                LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
            {
                if (IsEnabled(logLevel))
                {
                    log.Errors.Enqueue($"{formatter(state, exception)} {exception}");
                }
            }
        }
    }
}
