namespace Kv.Node.Doubles;

/// <summary>The paths of disks in memory. They have the same form on all systems, although the node joins them with backslashes on
/// Windows.</summary>
internal static class DiskPath
{
    public static string Of(string path) => (path is [_, ':', .. var rest] ? rest : path).Replace('\\', '/');

    public static bool IsIn(string path, string directory) => Of(Path.GetDirectoryName(path) ?? "") == Of(directory);
}
