using System.Diagnostics;
using System.Text.Json;

namespace Kv.Mutations;

/// <param name="Test">Null for all tests of the suite.</param>
internal sealed record Request(string Suite, string? Test = null, int Mutation = Probe.None, long CallsMax = long.MaxValue);

/// <param name="Reached">Empty if a mutation was active.</param>
internal sealed record TestRun(string Test, string? Failure, double CpuSeconds, long Calls, HashSet<int> Reached);

/// <summary>Runs one suite's tests in another process, because a mutation can overflow the stack.</summary>
internal sealed class Worker : IDisposable
{
    public const string Flag = "--worker";

    private Process? _process;

    /// <summary>The main loop of that process. It ends with its input.</summary>
    public static void Serve()
    {
        var replies = Console.Out;
        Console.SetOut(TextWriter.Null);
        while (Console.ReadLine() is { } line)
        {
            var request = JsonSerializer.Deserialize<Request>(line)!;
            var tests = Suite.OfCore.Concat(Suite.OfClients).Single(one => one.Name == request.Suite).Tests;
            replies.WriteLine(JsonSerializer.Serialize(tests.Keys.Where(name => name == (request.Test ?? name)).Select(name =>
            {
                Probe.Reset(request.Mutation, request.CallsMax);
                var start = Environment.CpuUsage.TotalTime;
                return new TestRun(name, tests[name](), (Environment.CpuUsage.TotalTime - start).TotalSeconds, Probe.Calls, request.Mutation == Probe.None ? Probe.Reached : []);
            })));
        }
    }

    /// <summary>Returns null if the process has crashed or hangs.</summary>
    public TestRun[]? Run(Request request)
    {
        if (_process is null)
        {
            _process = Process.Start(new ProcessStartInfo("dotnet", [typeof(Worker).Assembly.Location, Flag])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            _process.ErrorDataReceived += (_, error) => Files.Append(Files.Errors, error.Data);
            _process.BeginErrorReadLine();
        }

        _process.StandardInput.WriteLine(JsonSerializer.Serialize(request));
        var reply = _process.StandardOutput.ReadLineAsync();
        if (reply.Wait(TimeSpan.FromMinutes(request.Test is null ? 120 : 15)) && reply.Result is { } line)
        {
            return JsonSerializer.Deserialize<TestRun[]>(line);
        }

        Dispose();
        return null;
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.Dispose();
        _process = null;
    }
}
