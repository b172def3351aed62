// Kv.Startup.dll also compiles this file.

namespace Kv.PowerShell.Libraries;

/// <summary>Finds the files of the module.</summary>
internal static class ModuleFolder
{
    /// <summary>Has a folder with a copy of Kv.dll for each platform.</summary>
    public const string Precompiled = "precompiled";

    private static readonly string Root = FindRoot();

    public static string PathOf(params string[] names) => Path.Combine([Root, .. names]);

    private static string FindRoot()
    {
        var folder = Directory.GetParent(typeof(ModuleFolder).Assembly.Location);
        var isPrecompiled = folder.Parent?.Name == Precompiled
            && !File.Exists(Path.Combine(folder.FullName, "Kv.psd1"));
        return isPrecompiled ? folder.Parent!.Parent.FullName : folder.FullName;
    }
}
