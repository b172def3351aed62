// Finds programs. Given only a name, .NET and cmd.exe would prefer a file in the current directory to the one in the PATH.

using System;
using System.IO;
using System.Linq;

namespace Kv.PowerShell.Local;

internal static class ProgramPath
{
    /// <summary>Returns the full path of a program in the PATH, or null. Relative folders do not count, since they depend on the
    /// current directory.</summary>
    public static string? Find(string name) => (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator)
        .Select(static folder => folder.Trim('"'))
        // In Windows PowerShell, Path throws for invalid characters.
        .Where(static folder => folder.IndexOfAny(Path.GetInvalidPathChars()) < 0 && Path.IsPathRooted(folder))
        .Select(folder => Path.Combine(folder, FileName(name)))
        .FirstOrDefault(File.Exists);

    /// <summary>Returns the full path of a program that is part of Windows.</summary>
    public static string OfWindows(string name) => Path.Combine(Environment.SystemDirectory, FileName(name));

    public static string FileName(string name) => NodeProcess.IsWindows ? name + ".exe" : name;
}
