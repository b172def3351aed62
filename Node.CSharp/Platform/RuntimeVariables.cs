using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Kv.Common.Platform;

namespace Kv.Node.Platform;

/// <summary>Makes .NET's environment variables work in the native build as in the portable one. The native
/// runtime silently ignores the prefix COMPlus_, and numbers with anything but digits, such as 0x.</summary>
internal static partial class RuntimeVariables
{
    /// <summary>AT_EXECFN: the path as it was started, so that the process keeps a link's name.</summary>
    private const nuint StartedPath = 31;

    private const string DumpType = "DOTNET_DbgMiniDumpType";
    private const string FullDump = "4";

    private static readonly string[] ReportVariables =
        ["DOTNET_EnableCrashReport", "DOTNET_EnableCrashReportOnly"];

    [GeneratedRegex("^(DOTNET|COMPlus)_")]
    private static partial Regex Prefix { get; }

    [GeneratedRegex("^(GC|gc).*(?<!Name|Path|File|Ranges)$")]
    private static partial Regex NumericSetting { get; }

    [GeneratedRegex(@"^\s*(0[xX])?(?<digits>[0-9a-fA-F]+)\s*(?<suffix>.)?")]
    private static partial Regex Number { get; }

    /// <summary>Returns the variables that have to be set, in the native runtime's spelling.</summary>
    public static Dictionary<string, string> Corrections(
        IEnumerable<string> names, Func<string, string?> read, Action<string> warn)
    {
        Dictionary<string, string> corrections = [];
        foreach (var given in names.Where(name => Prefix.IsMatch(name) && read(name) is { Length: > 0 }))
        {
            var setting = Prefix.Replace(given, "");
            var name = $"DOTNET_{setting}";
            var value = Correct(setting, read(name) is { Length: > 0 } own ? own : read(given)!, warn);
            if (value != read(name))
            {
                corrections[name] = value;
            }
        }

        RequireFullDump(corrections, read, warn);
        return corrections;
    }

    /// <summary>The runtime reads its variables only once, so after a correction, this starts the program
    /// again in the same process. Call it before any other work.</summary>
    /// <exception cref="IOException">The program could not be started again.</exception>
    [SupportedOSPlatform("linux")]
    public static void Apply()
    {
        var corrections = Corrections(
            Environment.GetEnvironmentVariables().Keys.Cast<string>(),
            Environment.GetEnvironmentVariable,
            static warning => System.Console.Error.WriteLine($"kvnode: {warning}"));
        if (corrections.Count == 0)
        {
            return;
        }

        if (corrections.All(variable => NativeEnvironment.TrySet(variable.Key, variable.Value)))
        {
            _ = Execute(GetAuxiliaryValue(StartedPath), [.. Environment.GetCommandLineArgs(), null]);
        }

        var reason = Marshal.GetLastPInvokeErrorMessage();
        var spelling = string.Join(' ', corrections.Select(variable => $"{variable.Key}={variable.Value}"));
        throw new IOException($"cannot apply .NET's environment variables: {reason}; set {spelling}");
    }

    /// <summary>For a native program, createdump writes nothing unless it is asked for a full dump without a
    /// report. That is not the default.</summary>
    private static void RequireFullDump(
        Dictionary<string, string> corrections, Func<string, string?> read, Action<string> warn)
    {
        string Current(string name) => corrections.GetValueOrDefault(name) ?? read(name) ?? "";

        if (Current("DOTNET_DbgEnableMiniDump") is "" or "0")
        {
            return;
        }

        if (Current(DumpType) != FullDump)
        {
            if (Current(DumpType) != "")
            {
                warn($"{DumpType}={Current(DumpType)} needs the portable build; dumps will be full dumps");
            }

            corrections[DumpType] = FullDump;
        }

        foreach (var name in ReportVariables.Where(name => Current(name) is not ("" or "0")))
        {
            warn($"{name} needs the portable build; a crash will write only a full dump");
            corrections[name] = "0";
        }
    }

    private static string Correct(string setting, string value, Action<string> warn)
    {
        if (!NumericSetting.IsMatch(setting) || Number.Match(value) is not { Success: true } number)
        {
            return value;
        }

        var digits = number.Groups["digits"].Value;
        if (number.Groups["suffix"].Success)
        {
            // With too small a limit, the runtime exits without a message.
            warn($"DOTNET_{setting} must be a hexadecimal number without a unit; using 0x{digits}");
        }

        return digits;
    }

    [LibraryImport("libc", EntryPoint = "getauxval")]
    private static partial nint GetAuxiliaryValue(nuint type);

    [LibraryImport(
        "libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(nint path, string?[] arguments);
}
