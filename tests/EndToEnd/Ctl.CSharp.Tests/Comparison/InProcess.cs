using System.Text;
using Harness;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Runs kvctl's entry point in the test process, which is faster than hundreds of processes. Only one command runs at a
/// time, since the console belongs to the process.</summary>
internal static class InProcess
{
    private static readonly SemaphoreSlim Console = new(1);

    public static async Task<(int ExitCode, byte[] Output, string Error)> RunAsync(string input, params string[] arguments)
    {
        await Console.WaitAsync();
        var (oldInput, oldError, oldOutput) = (StandardStreams.OpenInput, System.Console.Error, StandardStreams.OpenOutput);
        using var output = new MemoryStream();
        using var error = new StringWriter { NewLine = "\n" };
        try
        {
            StandardStreams.OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(input));
            System.Console.SetError(error);
            StandardStreams.OpenOutput = () => output;
            var code = await Application.RunAsync(arguments).WaitAsync(Eventually.TimeLimit);
            return (code, output.ToArray(), KvCtl.WithoutNotice(error.ToString()));
        }
        finally
        {
            StandardStreams.OpenInput = oldInput;
            System.Console.SetError(oldError);
            StandardStreams.OpenOutput = oldOutput;
            Console.Release();
        }
    }
}
