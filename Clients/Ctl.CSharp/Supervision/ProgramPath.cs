namespace Kv.Ctl.Supervision;

/// <summary>Finds programs. Given only a name, .NET would prefer a file in the current directory to the one in the PATH.</summary>
internal static class ProgramPath
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The kinds of files that Windows can run without a file association.</summary>
    private static readonly string[] Extensions = [".com", ".exe", ".bat", ".cmd"];

    /// <summary>Returns the full path of a program; null for a name that is not in the PATH. Relative folders in the PATH do not
    /// count, since they depend on the current directory.</summary>
    public static string? Find(string name) => Path.GetFileName(name) != name
        ? Path.GetFullPath(FileNames(name).FirstOrDefault(IsProgram) ?? name)
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => folder.Trim('"'))
            .Where(Path.IsPathFullyQualified)
            .SelectMany(folder => FileNames(name).Select(file => Path.Combine(folder, file)))
            .FirstOrDefault(IsProgram);

    /// <summary>On Windows, a file without an extension does not count: next to npm.cmd, npm is a script for Unix.</summary>
    private static IEnumerable<string> FileNames(string name)
    {
        if (!OperatingSystem.IsWindows())
        {
            return [name];
        }

        var preferred = (Environment.GetEnvironmentVariable("PATHEXT") ?? "").ToLowerInvariant().Split(';');
        var names = preferred.Intersect(Extensions).Union(Extensions).Select(extension => name + extension);
        return Path.HasExtension(name) ? names.Prepend(name) : names;
    }

    public static bool IsProgram(string path)
    {
        try
        {
            return File.Exists(path) && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & Executable) != 0);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // A link whose target is missing or inaccessible.
            return false;
        }
    }
}
