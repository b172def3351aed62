// The users of runs with authentication: root, and two users with overlapping permissions for parts of the keys.
namespace Differential.Model;

internal static class Users
{
    public const string Root = "root";

    /// <summary>The names of the users, which are also their passwords.</summary>
    public static IReadOnlyList<string> All { get; } = [Root, "ann", "bob"];

    /// <summary>The role, type, key and end of each permission. Each role belongs to the user with the same name. An empty end
    /// means only the key, "\0" all keys from it on.</summary>
    public static IReadOnlyList<(string Role, string Kind, string Key, string End)> Permissions { get; } =
    [
        ("ann", "READWRITE", "a", "b"), ("ann", "READ", "b", "c"), ("ann", "WRITE", "c", ""), ("ann", "READWRITE", "d/", "d0"),
        ("bob", "READ", "b", "\0"), ("bob", "WRITE", "ab", "ac"), ("bob", "READWRITE", "d/2", "d/3"), ("bob", "READWRITE", "d/3", "e"),
        ("bob", "WRITE", "\0", "a"),
    ];
}
