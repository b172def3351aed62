using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Runs kvctl's entry point in the test process, which is faster than hundreds of processes. Only one command runs at a
/// time, since the console belongs to the process.</summary>
internal static partial class InProcess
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
            return (code, output.ToArray(), SlowServer().Replace(error.ToString(), ""));
        }
        finally
        {
            StandardStreams.OpenInput = oldInput;
            System.Console.SetError(oldError);
            StandardStreams.OpenOutput = oldOutput;
            Console.Release();
        }
    }

    /// <summary>The notice about a server that does not respond within a moment, which may be any server on a busy machine.</summary>
    [GeneratedRegex("^.* does not respond; trying for .*\n", RegexOptions.Multiline)]
    public static partial Regex SlowServer();
}
