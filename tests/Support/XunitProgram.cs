using Xunit.Runner.InProc.SystemConsole;

namespace Harness;

/// <summary>For a test project that has its own command line. dotnet test starts the same program.</summary>
internal static class XunitProgram
{
    /// <summary>The options of xunit have one dash, or are in a file. Ours have two dashes.</summary>
    public static bool IsRequested(string[] arguments) => arguments is ["@@" or ['-', not '-', ..], ..];

    public static int Run(string[] arguments) => ConsoleRunner.Run(arguments).GetAwaiter().GetResult();
}
