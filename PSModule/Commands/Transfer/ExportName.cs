namespace Kv.PowerShell.Commands;

/// <summary>Keeps the format Exact, which is the default for unknown names, out of other programs'
/// files.</summary>
internal static class ExportName
{
    private static readonly string[] SettingsExtensions =
        [".ini", ".properties", ".xml", ".conf", ".config", ".cfg", ".cnf"];

    /// <exception cref="Errors.KvValueException">The name or the existing content belongs to another
    /// format.</exception>
    public static void RequireExact(string path)
    {
        var extension = Path.GetExtension(path);
        if (SettingsExtensions.Contains(extension, StringComparer.OrdinalIgnoreCase))
        {
            throw Refusal($"Kv has no format for {extension} files");
        }

        var isOwnName = extension.Equals(".jsonl", StringComparison.OrdinalIgnoreCase);
        if (!isOwnName && new FileInfo(path) is { Exists: true, Length: > 0 } && !ExportFile.IsOne(path))
        {
            throw Refusal("its name selects no format, and it is not an earlier export");
        }

        Exception Refusal(string reason) => KeyFolder.Unfit(
            $"{path} was not written: {reason}. Specify -Format, such as Env for NAME=value lines, or Exact "
            + "for Kv's own format. For other formats, fill a template as shown in docs/files.md.");
    }
}
