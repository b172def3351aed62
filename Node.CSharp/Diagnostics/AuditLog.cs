using System.Buffers;
using System.Globalization;
using System.Text;
using Kv.Common.Platform;
using Kv.Node.Options;
using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>The file of <c>--audit-log</c>. Callers only copy a line into memory, and a thread writes the file. If the disk is
/// too slow or does not respond, lines are dropped and counted, so that no call waits for it. Thread-safe.</summary>
internal sealed class AuditLog : IDisposable
{
    /// <summary>Maximum number of bytes in memory.</summary>
    private const int WaitingMax = 8 << 20;

    /// <summary>How long lines are collected before they are written together.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>How long the constructor waits for the file to open, and <see cref="Dispose"/> for the last
    /// lines.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1);

    private static readonly Counter LinesDropped = Metrics.CreateCounter(
        "kv_audit_log_dropped_lines_total",
        "Audit log lines that were dropped, or that a failed write has left only in memory.");

    private readonly AuditOptions _options;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly AutoResetEvent _hasLines = new(initialState: false);
    private readonly ManualResetEvent _stopping = new(initialState: false);
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Thread _thread;
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _writing = new();
    private long _dropped;
    private TaskCompletionSource? _flushed;

    /// <summary>Why the last write has failed; null if it has not.</summary>
    private string? _failure;

    /// <summary>Null if the log is a stream or a pipe.</summary>
    private volatile RotatingFile? _rotated;

    /// <exception cref="OptionsException">The file is not writable.</exception>
    public AuditLog(AuditOptions options, ILogger logger)
    {
        (_options, _logger) = (options, logger);
        _thread = new Thread(Run) { IsBackground = true, Name = "audit log" };
        _thread.Start();
        // A named pipe opens only when there is a reader, so do not wait for long. A later failure is logged.
        Task.WaitAny([_opened.Task], WaitTimeout);
        if (!_opened.TrySetResult() && _opened.Task.Exception?.InnerException is { } problem)
        {
            throw new OptionsException($"--audit-log {options.File}: {problem.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>The files of this log; null if it is a stream or a pipe, which cannot be read back.</summary>
    public RotatingFile? Files => _rotated;

    /// <summary>Says why lines do not reach the file now; null if they do.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                var reason = _failure ?? (_dropped > 0 ? "the disk is too slow" : null);
                return reason is null ? null : $"the audit log {_options.File} cannot be written: {reason}";
            }
        }
    }

    /// <summary>Opens a second file for refused calls; null if this log is never rotated.</summary>
    public AuditLog? OpenForRefusals()
    {
        if (_rotated is null)
        {
            return null;
        }

        var path = PrivateFiles.Follow(_options.File);
        var extension = Path.GetExtension(path);
        var file = $"{path[..^extension.Length]}-refused{extension}";
        try
        {
            return new(_options with { File = file, MaxBackups = 1 }, _logger);
        }
        catch (OptionsException problem)
        {
            // In a directory that takes no new files, no rotation can delete a record either.
            _logger.AuditLogNotWritten(file, problem.Message);
            return null;
        }
    }

    /// <summary>Adds a line, which must include its line end. Never blocks.</summary>
    /// <param name="isMinor">Whether the line must leave half of the memory to other lines.</param>
    public void Write(ReadOnlySpan<byte> line, bool isMinor = false)
    {
        lock (_gate)
        {
            if (_waiting.WrittenCount + line.Length > (isMinor ? WaitingMax / 2 : WaitingMax))
            {
                _dropped++;
                LinesDropped.Inc();
                return;
            }

            _waiting.Write(line);
            if (_failure is not null)
            {
                LinesDropped.Inc();
            }

            if (_waiting.WrittenCount > line.Length)
            {
                return;
            }
        }

        _hasLines.Set();
    }

    /// <summary>Completes when all earlier lines are in the file, which may be never.</summary>
    public Task FlushAsync()
    {
        lock (_gate)
        {
            _flushed ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            _hasLines.Set();
            return _flushed.Task;
        }
    }

    /// <summary>Writes the remaining lines, unless the disk does not respond.</summary>
    public void Dispose()
    {
        _stopping.Set();
        _thread.Join(WaitTimeout);
    }

    private void Run()
    {
        Stream file;
        var isTorn = false;
        try
        {
            file = StandardStreams.TryOpen(_options.File) ?? new RotatingFile(_options.File, _options.Rotation, TimeProvider.System);
            _rotated =
                file is RotatingFile rotating && NativeFiles.IsRegular(_options.File) ? rotating : null;
            isTorn = _rotated is not null && IsTorn(_options.File);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            if (!_opened.TrySetException(problem))
            {
                NoteFailure(problem, []);
            }

            return;
        }

        _opened.TrySetResult();
        using (file)
        {
            if (isTorn)
            {
                TryWrite(file, "\n"u8);
            }

            bool isLast;
            do
            {
                isLast = WaitHandle.WaitAny([_stopping, _hasLines]) == 0 || _stopping.WaitOne(BatchTime);
                WriteWaiting(file);
            }
            while (!isLast);
        }
    }

    /// <summary>True if the file ends in the middle of a line, because the machine stopped during a write.</summary>
    private static bool IsTorn(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (file.Length == 0)
        {
            return false;
        }

        file.Seek(-1, SeekOrigin.End);
        return file.ReadByte() != '\n';
    }

    private void WriteWaiting(Stream file)
    {
        long dropped;
        TaskCompletionSource? flushed;
        lock (_gate)
        {
            (_waiting, _writing) = (_writing, _waiting);
            (dropped, _dropped) = (_dropped, 0);
            (flushed, _flushed) = (_flushed, null);
        }

        if (dropped > 0)
        {
            // The dropped lines came after all lines in memory.
            Encoding.UTF8.GetBytes(
                string.Create(CultureInfo.InvariantCulture, $"{{\"time\":\"{DateTime.UtcNow:O}\",\"dropped_lines\":{dropped}}}\n"), _writing);
            _logger.AuditLinesDropped(_options.File, dropped);
        }

        if (_writing.WrittenCount == 0 || TryWrite(file, _writing.WrittenSpan))
        {
            _writing.ResetWrittenCount();
            flushed?.SetResult();
        }
    }

    /// <summary>Counts the lines in memory at once, because a stop or a crash would lose them with their
    /// count.</summary>
    private void NoteFailure(Exception problem, ReadOnlySpan<byte> lines)
    {
        _logger.AuditLogNotWritten(_options.File, problem.Message);
        lock (_gate)
        {
            _failure = problem.Message.ReplaceLineEndings(" ");
            LinesDropped.Inc(lines.Count((byte)'\n') + _waiting.WrittenSpan.Count((byte)'\n'));
        }
    }

    /// <summary>Retries until the lines are written or the node shuts down. The file continues after its last complete
    /// write.</summary>
    private bool TryWrite(Stream file, ReadOnlySpan<byte> lines)
    {
        var hasFailed = false;
        while (true)
        {
            try
            {
                file.Write(lines);
                if (hasFailed)
                {
                    lock (_gate)
                    {
                        _failure = null;
                    }

                    _logger.AuditLogGoesOn(_options.File);
                }

                return true;
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                if (!hasFailed)
                {
                    NoteFailure(problem, lines);
                    hasFailed = true;
                }

                if (_stopping.WaitOne(RetryAfter))
                {
                    return false;
                }
            }
        }
    }
}
