using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace Kv.Node.Platform;

/// <summary>Makes the garbage collector's variables work in the native build as in the portable one. The
/// native runtime silently ignores the prefix COMPlus_, and numbers that start with 0x.</summary>
internal static partial class CollectorSettings
{
    [GeneratedRegex("^(DOTNET|COMPlus)_(?<setting>(GC|gc).+)$")]
    private static partial Regex Name { get; }

    [GeneratedRegex(@"^\s*(0[xX])?(?<digits>[0-9a-fA-F]+)\s*$")]
    private static partial Regex Number { get; }

    /// <summary>Returns the variables that have to be set, in the native runtime's spelling.</summary>
    public static IEnumerable<(string Name, string Value)> Corrections(
        IEnumerable<string> names, Func<string, string?> read)
    {
        foreach (var match in names.Select(name => Name.Match(name)).Where(match => match.Success))
        {
            var name = $"DOTNET_{match.Groups["setting"].Value}";
            var value = Number.Replace(read(name) ?? read(match.Value) ?? "", "${digits}");
            if (value != read(name))
            {
                yield return (name, value);
            }
        }
    }

    /// <summary>The runtime reads its variables only once, so after a correction, this starts the program
    /// again in the same process. Call it before any other work.</summary>
    /// <exception cref="IOException">The program could not be started again.</exception>
    [UnsupportedOSPlatform("windows")]
    public static void Apply()
    {
        var names = Environment.GetEnvironmentVariables().Keys.Cast<string>();
        var corrections = Corrections(names, Environment.GetEnvironmentVariable).ToList();
        if (corrections.Count == 0)
        {
            return;
        }

        if (corrections.All(variable => SetVariable(variable.Name, variable.Value, overwrite: 1) == 0))
        {
            _ = Execute(Environment.ProcessPath, [.. Environment.GetCommandLineArgs(), null]);
        }

        var reason = Marshal.GetLastPInvokeErrorMessage();
        var spelling = string.Join(' ', corrections.Select(variable => $"{variable.Name}={variable.Value}"));
        throw new IOException($"cannot apply the garbage collector's settings: {reason}; set {spelling}");
    }

    [LibraryImport(
        "libc", EntryPoint = "setenv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);

    [LibraryImport(
        "libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string? path, string?[] arguments);
}
