using System.Buffers;
using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>One output of the log. Callers only copy their lines into memory, and a thread writes them, so that a blocked pipe or
/// a disk that does not respond never blocks the caller. Lines that do not fit into memory are dropped, and counted in the log
/// and in a metric.</summary>
internal sealed class LogOutput : WriteOnlyStream
{
    /// <summary>Maximum number of bytes in memory.</summary>
    private const int WaitingMax = 8 << 20;

    /// <summary>How long <see cref="Dispose"/> waits for the last lines.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    public static readonly Counter LinesDropped = Metrics.CreateCounter(
        "kv_log_dropped_lines_total", "Log lines dropped because an output was blocked or too slow.");

    private readonly string _name;
    private readonly Stream _target;
    private readonly ILogger _ownLines;
    private readonly Lock _gate = new();
    private readonly AutoResetEvent _hasNews = new(initialState: false);
    private readonly Thread _thread;
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _writing = new();
    private long _dropped;
    private bool _isStopping;

    /// <param name="name">The name in <c>--log-outputs</c>.</param>
    /// <param name="target">Receives the lines, and is never closed.</param>
    /// <param name="format">The format of the message about dropped lines.</param>
    public LogOutput(string name, Stream target, LogFormat format)
    {
        (_name, _target) = (name, target);
        _ownLines = new NodeLoggerProvider(format, target, TimeProvider.System).CreateLogger("Kv.Node.Diagnostics.Log");
        _thread = new Thread(Run) { IsBackground = true, Name = "log" };
        _thread.Start();
    }

    /// <summary>Adds a message. Never blocks.</summary>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_gate)
        {
            if (_waiting.WrittenCount + buffer.Length > WaitingMax)
            {
                Drop(1);
                return;
            }

            _waiting.Write(buffer);
            if (_waiting.WrittenCount > buffer.Length)
            {
                return;
            }
        }

        _hasNews.Set();
    }

    /// <summary>Writes the remaining lines, unless the output is blocked.</summary>
    protected override void Dispose(bool disposing)
    {
        Volatile.Write(ref _isStopping, true);
        _hasNews.Set();
        _thread.Join(StopTimeout);
        base.Dispose(disposing);
    }

    private void Run()
    {
        bool isLast;
        do
        {
            _hasNews.WaitOne();
            isLast = Volatile.Read(ref _isStopping);
            WriteWaiting();
        }
        while (!isLast);
    }

    private void WriteWaiting()
    {
        long dropped;
        lock (_gate)
        {
            (_waiting, _writing) = (_writing, _waiting);
            (dropped, _dropped) = (_dropped, 0);
        }

        try
        {
            _target.Write(_writing.WrittenSpan);
            _target.Flush();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // Reported once the output works again.
            lock (_gate)
            {
                Drop(dropped + _writing.WrittenSpan.Count((byte)'\n'));
            }

            dropped = 0;
        }

        _writing.ResetWrittenCount();
        if (dropped > 0)
        {
            // The dropped lines came after all lines in memory.
            _ownLines.LogLinesDropped(_name, dropped);
        }
    }

    private void Drop(long lines)
    {
        _dropped += lines;
        LinesDropped.Inc(lines);
    }
}
