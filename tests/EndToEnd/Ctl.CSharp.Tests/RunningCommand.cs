using System.Diagnostics;
using System.Text;
using Harness;

namespace Kv.Ctl.Tests;

/// <summary>A process of kvctl or etcdctl, and its output.</summary>
internal sealed class RunningCommand : IDisposable
{
    /// <summary>kvctl needs a kvnode to read snapshots.</summary>
    public static readonly Dictionary<string, string> WithKvNode = new()
    {
        ["PATH"] = $"{Path.GetDirectoryName(Tools.KvNode)}:{Environment.GetEnvironmentVariable("PATH")}",
    };

    private readonly Process _process;
    private readonly Task<string> _error;
    private readonly Task _reading;
    private volatile byte[] _output = [];
    private int _linesRead;

    /// <param name="words">The program and its arguments, after any environment variables as NAME=VALUE.</param>
    public RunningCommand(params string[] words)
    {
        // A shell that runs the tests in the background makes its children ignore SIGINT.
        _process = Command.Begin("env", WithKvNode, ["--default-signal=INT", .. words]);
        _error = _process.StandardError.ReadToEndAsync();
        _reading = ReadAsync();
    }

    private string Printed => Encoding.UTF8.GetString(_output);

    /// <summary>Writes to standard input, unless the command has exited.</summary>
    public async Task TypeAsync(string text)
    {
        try
        {
            await _process.StandardInput.WriteAsync(text);
        }
        catch (IOException)
        {
            // The exit code and the output tell the test why.
        }
    }

    /// <summary>Waits until the command exits, or has printed something that contains the text.</summary>
    public Task WhenPrintedAsync(string text = "") => Eventually.Holds(
        () => _reading.IsCompleted || (_output.Length > 0 && Printed.Contains(text, StringComparison.Ordinal)), $"'{text}' is printed");

    /// <summary>Returns the next line of the output.</summary>
    public async Task<string> LineAsync()
    {
        await Eventually.Holds(() => Printed.Count('\n') > _linesRead, "another line is printed");
        return Printed.Split('\n')[_linesRead++];
    }

    public Task SignalAsync(string signal) => Command.RunAsync("sh", "-c", $"kill -{signal} {_process.Id}");

    /// <summary>Ends the command as with Ctrl+C.</summary>
    public async Task<(int ExitCode, byte[] Output, string Error)> InterruptAsync()
    {
        // A command that has closed its output is about to exit by itself.
        if (!_reading.IsCompleted)
        {
            await SignalAsync("INT");
        }

        return await ExitAsync();
    }

    /// <summary>Closes standard input, and waits until the command exits.</summary>
    public Task<(int ExitCode, byte[] Output, string Error)> FinishAsync()
    {
        _process.StandardInput.BaseStream.Dispose();
        return ExitAsync();
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    /// <summary>The errors exclude etcdctl's log lines, which are in JSON.</summary>
    private async Task<(int ExitCode, byte[] Output, string Error)> ExitAsync()
    {
        await Task.WhenAll(_reading, _error, _process.WaitForExitAsync()).WaitAsync(2 * Eventually.TimeLimit);
        return (_process.ExitCode, _output, string.Join('\n', (await _error).Split('\n').Where(line => !line.StartsWith('{'))));
    }

    private async Task ReadAsync()
    {
        var buffer = new byte[65_536];
        while (await _process.StandardOutput.BaseStream.ReadAsync(buffer) is > 0 and var count)
        {
            _output = [.. _output, .. buffer.AsSpan(0, count)];
        }
    }
}
