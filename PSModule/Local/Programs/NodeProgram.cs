// Finds the kvnode program: the specified one, one built next to the module, one in the PATH, or the one in the module's package,
// which runs on every system with .NET.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Libraries;

namespace Kv.PowerShell.Local;

internal static class NodeProgram
{
    private const string Variable = "KVNODE";
    private const string DotNet = "dotnet";

    /// <summary>Finds the program. A specified path may be relative to the session's location.</summary>
    /// <exception cref="KvNodeException">The program was not found.</exception>
    public static string Find(PSCmdlet command, string? given) =>
        Find(given is null ? null : FilePath.Resolve(command.SessionState.Path, given));

    /// <summary>Finds the program. If the specified one does not exist, this fails instead of using another.</summary>
    /// <exception cref="KvNodeException">The program, or .NET to run it, was not found.</exception>
    public static string Find(string? given)
    {
        var program = FindFile(given);
        if (IsAssembly(program))
        {
            _ = FindDotNet(program);
        }

        return program;
    }

    /// <summary>Returns the command and arguments that start a program.</summary>
    public static IEnumerable<string> CommandLine(string program, IEnumerable<string> arguments) =>
        (IsAssembly(program) ? [FindDotNet(program), program] : new[] { program }).Concat(arguments);

    /// <summary>Returns the folder with the program's files. The program in the PATH is usually a link.</summary>
    public static string FolderOf(string program) => Path.GetDirectoryName(AtomicFile.Follow(program));

    /// <summary>Returns the default program, followed by the platform-independent one if the module has it. The launcher of a .NET tool
    /// comes last, because its files are in another folder.</summary>
    public static IEnumerable<string> ForOtherMachines() => new[] { FindFile(null), Candidates().Last() }.Where(File.Exists).OfType<string>().Distinct()
        .OrderBy(static program => Directory.Exists(Path.Combine(FolderOf(program), ".store", "kvnode")));

    /// <summary>Finds a program that need not run on this machine.</summary>
    public static string FindFile(string? given)
    {
        if (given is not null)
        {
            return Existing(given, "-NodePath");
        }

        var variable = Environment.GetEnvironmentVariable(Variable);
        return !string.IsNullOrEmpty(variable)
            ? Existing(variable, Variable)
            : Candidates().FirstOrDefault(File.Exists) ?? throw NotFound("The kvnode program was not found.");
    }

    private static bool IsAssembly(string program) => program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<string?> Candidates() =>
    [
        Path.GetFullPath(ModuleFolder.PathOf("..", "kvnode", ProgramPath.FileName("kvnode"))),
        ProgramPath.Find("kvnode"),
        ModuleFolder.PathOf("kvnode", "kvnode.dll"),
    ];

    private static string FindDotNet(string program) => ProgramPath.Find(DotNet) ?? throw NotFound(
        $"'{program}' needs .NET, and {DotNet} is not in the PATH.",
        "Install the ASP.NET Core Runtime 11 from https://dotnet.microsoft.com/download/dotnet/11.0.");

    private static string Existing(string path, string source) => File.Exists(path)
        ? Path.GetFullPath(path)
        : throw NotFound($"{source} is set to '{path}', which is not a file.");

    private static KvNodeException NotFound(
        string message, string action = $"Specify -NodePath, set {Variable}, or add kvnode to the PATH.") =>
        new(KvErrorId.NodeProgramNotFound, ErrorCategory.ObjectNotFound, message)
        {
            EndsCommand = true,
            RecommendedAction = action,
        };
}
