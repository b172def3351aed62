using Harness;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Tests;

/// <summary>A kvctl that runs inside a test starts this program again as the guard of a lock.</summary>
internal static class EntryPoint
{
    public static async Task<int> Main(string[] arguments) => XunitProgram.IsRequested(arguments)
        ? XunitProgram.Run(arguments)
        : await Application.RunAsync(arguments);
}
