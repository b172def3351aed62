using System.Diagnostics;
using System.Text;
using Harness;

namespace Kv.Ctl.Tests.Comparison;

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
    private readonly Task<int> _firstByte;

    public RunningCommand(string program, string endpoints, string line)
    {
        // A shell that runs the tests in the background makes its children ignore SIGINT.
        _process = Command.Open("env", WithKvNode, ["--default-signal=INT", program, $"--endpoints={endpoints}", .. Cli.Patience, .. line.Split(' ')]);
        _error = _process.StandardError.ReadToEndAsync();
        _firstByte = Task.Run(_process.StandardOutput.BaseStream.ReadByte);
    }

    /// <summary>Waits until the command prints something or exits.</summary>
    public Task WhenPrintedAsync() => _firstByte.WaitAsync(Eventually.Patience);

    /// <summary>Ends the command as with Ctrl+C.</summary>
    /// <inheritdoc cref="ResultAsync"/>
    public async Task<string> InterruptAsync()
    {
        // A command that has closed its output is about to exit by itself.
        if (!_firstByte.IsCompleted || await _firstByte >= 0)
        {
            await Command.RunAsync("kill", "-INT", $"{_process.Id}");
        }

        return await ResultAsync();
    }

    /// <summary>Waits until the command exits.</summary>
    /// <returns>The exit code, the output and the errors, without etcdctl's log lines.</returns>
    public async Task<string> ResultAsync()
    {
        using var limit = new CancellationTokenSource(2 * Eventually.Patience);
        using var output = new MemoryStream();
        if (await _firstByte.WaitAsync(limit.Token) is >= 0 and var first)
        {
            output.WriteByte((byte)first);
        }

        await _process.StandardOutput.BaseStream.CopyToAsync(output, limit.Token);
        await _process.WaitForExitAsync(limit.Token);
        var bytes = output.ToArray();
        var text = _process.StartInfo.ArgumentList.Contains("--write-out=protobuf") && bytes is [0x08 or 0x0a, ..]
            ? ProtobufText.Show(bytes)
            : Encoding.UTF8.GetString(bytes);
        return $"exit {_process.ExitCode}\n{text}{string.Join('\n', (await _error).Split('\n').Where(line => !line.StartsWith('{')))}";
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
