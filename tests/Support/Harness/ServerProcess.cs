using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Harness;

/// <summary>A server process of a test: kvnode, or etcd as the reference. It is controlled by its pid, and killed when the test
/// ends.</summary>
internal sealed class ServerProcess : IDisposable
{
    /// <summary>As the value of an environment variable, removes the variable.</summary>
    public const string Unset = "(unset)";

    private readonly Process _process;
    private readonly string? _dataDirectory;
    private readonly string? _evidence;
    private readonly ConcurrentQueue<string> _log = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ServerProcess(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment)
    {
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value == Unset ? null : value;
        }

        _dataDirectory = start.ArgumentList.SkipWhile(argument => argument != "--data-dir").ElementAtOrDefault(1);
        _evidence = NodeLogs.NewDirectory(Path.GetFileName(_dataDirectory ?? program));
        Save($"{program} {string.Join(' ', start.ArgumentList)}");
        _process = new Process { StartInfo = start };
        _process.ErrorDataReceived += (_, e) => OnLine(e.Data);
        _process.OutputDataReceived += (_, e) => OnLine(e.Data);
        _process.Start();
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
    }

    /// <summary>The whole output.</summary>
    public string Log => string.Join('\n', _log);

    public int Pid => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>The CPU time used so far.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>The current resident memory. This and the other counters need Linux.</summary>
    public long ResidentBytes => 1024 * ReadCounter("status", "VmRSS:");

    /// <summary>The resident memory without mapped files, such as the program, which the system can drop and
    /// read again.</summary>
    public long PrivateBytes => 1024 * ReadCounter("status", "RssAnon:");

    /// <summary>The largest resident memory since the start.</summary>
    public long PeakBytes => 1024 * ReadCounter("status", "VmHWM:");

    /// <summary>The bytes that it has sent to the disk.</summary>
    public long WrittenBytes => ReadCounter("io", "write_bytes:");

    /// <summary>Starts a program without waiting.</summary>
    public static ServerProcess Start(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null) =>
        new(program, arguments, environment);

    /// <summary>Waits for the line "ready to serve client requests", which etcd also prints.</summary>
    /// <exception cref="InvalidOperationException">The server exited or was not ready in time.</exception>
    public async Task WhenReadyAsync()
    {
        Task first = Task.WhenAny(_ready.Task, _process.WaitForExitAsync());
        await first.WaitAsync(Eventually.TimeLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_ready.Task.IsCompleted)
        {
            throw new InvalidOperationException($"the server is not ready:\n{Log}");
        }
    }

    /// <summary>Waits until the output contains a text.</summary>
    /// <exception cref="TimeoutException">The server did not print it in time.</exception>
    public async Task WhenLoggedAsync(string text)
    {
        try
        {
            await Eventually.Holds(() => Log.Contains(text, StringComparison.Ordinal), text);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"the server does not log \"{text}\":\n{Log}");
        }
    }

    /// <summary>Waits until the process exits.</summary>
    public async Task<int> WhenExitedAsync()
    {
        var exit = _process.WaitForExitAsync();
        await exit.WaitAsync(Eventually.TimeLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return exit.IsCompleted
            ? _process.ExitCode
            : throw new InvalidOperationException($"the server does not exit:\n{Log}");
    }

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Terminate() => _process.Terminate();

    public void Pause() => _process.Pause();

    public void Resume() => _process.Resume();

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            Kill();
        }

        _process.Dispose();
        if (_dataDirectory is not null)
        {
            NodeLogs.Keep(Path.Combine(_dataDirectory, "member"), _evidence);
        }
    }

    private long ReadCounter(string file, string name)
    {
        var line = File.ReadLines($"/proc/{Pid}/{file}")
            .First(line => line.StartsWith(name, StringComparison.Ordinal));
        return long.Parse(
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
    }

    /// <summary>Writes each line at once, because a test that hangs is killed.</summary>
    private void Save(string line)
    {
        if (_evidence is not null)
        {
            lock (_log)
            {
                File.AppendAllText(Path.Combine(_evidence, "output.log"), line + "\n");
            }
        }
    }

    private void OnLine(string? line)
    {
        if (line is null)
        {
            return;
        }

        _log.Enqueue(line);
        Save(line);
        if (line.Contains("ready to serve client requests", StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }
}
