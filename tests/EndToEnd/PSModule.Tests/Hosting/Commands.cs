// Finds the module's cmdlets by reflection.

using System.Management.Automation;
using System.Reflection;
using Kv.PowerShell.Commands;

namespace PSModule.Tests.Hosting;

internal static class Commands
{
    public static readonly string[] Common =
    [
        .. Cmdlet.CommonParameters, .. Cmdlet.OptionalCommonParameters,
    ];

    public static Assembly Assembly => typeof(KvCommandBase).Assembly;

    /// <summary>Every cmdlet class by the name of its command.</summary>
    public static SortedDictionary<string, Type> Types { get; } = new(
        Assembly.GetExportedTypes().Where(static t => t.GetCustomAttribute<CmdletAttribute>() is not null)
            .ToDictionary(static t => Attribute(t).VerbName + "-" + Attribute(t).NounName),
        StringComparer.Ordinal);

    public static CmdletAttribute Attribute(Type type) => type.GetCustomAttribute<CmdletAttribute>()!;

    /// <summary>The imported commands by name.</summary>
    public static SortedDictionary<string, CmdletInfo> Imported => Import.Value;

    private static readonly Lazy<SortedDictionary<string, CmdletInfo>> Import = new(static () =>
    {
        using var shell = new Shell();
        var commands = shell.Run("Get-Command -Module Kv").WithoutErrors().As<CmdletInfo>();
        return new(commands.ToDictionary(static c => c.Name), StringComparer.Ordinal);
    });

    /// <summary>The path of a file in the repository.</summary>
    public static string Source(params string[] parts) => Path.Combine([TestPaths.Repository, .. parts]);

    /// <summary>Compares a text with a file in the repository; with KV_WRITE_GOLDENS=1, writes it instead.</summary>
    public static void MatchesFile(string path, string actual)
    {
        if (Environment.GetEnvironmentVariable("KV_WRITE_GOLDENS") == "1")
        {
            File.WriteAllText(path, actual);
        }

        Assert.True(File.Exists(path), $"{path} is missing; KV_WRITE_GOLDENS=1 writes it.");
        Assert.Equal(File.ReadAllText(path), actual);
    }
}
