namespace Harness;

internal static class Rosters
{
    /// <summary>Waits until each node has saved the directory ids of all of them, which it does in the background.</summary>
    public static Task WhenSavedAsync(Node[] nodes) => Eventually.Holds(
        () => nodes.Select(node => Path.Combine(node.DataDirectory, "member/roster"))
            .All(path => File.Exists(path) && File.ReadAllText(path).Count('=') >= nodes.Length),
        "every member has saved a complete roster");
}
