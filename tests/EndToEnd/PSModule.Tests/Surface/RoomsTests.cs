// Checks the dependencies between the folders of PSModule: each may only use those above it in the list, so that the module can
// be read and changed from the top down.

using System.Text.RegularExpressions;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed partial class RoomsTests
{
    private static readonly string[] Rooms = ["Errors", "Client", "Model", "Local", "Remote", "Provider", "Commands"];

    private static readonly string Root = Commands.Source("PSModule");

    [Fact]
    public void A_room_uses_only_those_above_it() => Assert.Empty(
        from file in Rooms.SelectMany(static room => Directory.EnumerateFiles(Path.Combine(Root, room), "*.cs", SearchOption.AllDirectories))
        let path = Path.GetRelativePath(Root, file)
        let room = Array.IndexOf(Rooms, path.Split(Path.DirectorySeparatorChar)[0])
        from Match use in NamespaceOfOurs().Matches(File.ReadAllText(file))
        where Array.IndexOf(Rooms, use.Groups[1].Value) > room
        select $"{path} uses {use.Value}, which comes after it");

    [Fact]
    public void Every_folder_with_code_is_a_room() => Assert.Equal(
        Rooms.Order(StringComparer.Ordinal),
        from folder in Directory.EnumerateDirectories(Root)
        let name = Path.GetFileName(folder)
        where name is not ("bin" or "obj" or "Properties" or "Help" or "Formats" or "Startup" or "Views")
            && Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories).Any()
        orderby name
        select name);

    [GeneratedRegex(@"\bKv\.PowerShell\.(\w+)")]
    private static partial Regex NamespaceOfOurs();
}
