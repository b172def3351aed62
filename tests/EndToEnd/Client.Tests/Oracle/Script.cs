using System.Text.RegularExpressions;

namespace Kv.Client.Tests.Oracle;

/// <summary>One section of a file in the folder Scripts. It begins with a line <c>## name</c>, and comments
/// of the form <c># label: text</c> state what is expected of it.</summary>
internal sealed record Script(string Name, bool IsShell, string Code)
{
    public static string Folder { get; } =
        Path.Combine(DocsPage.Repository, "tests/EndToEnd/Client.Tests/Oracle");

    public static IReadOnlyList<Script> All { get; } =
        [.. Directory.GetFiles(Path.Combine(Folder, "Scripts")).Order().SelectMany(Read)];

    /// <summary>Text of an error that the previous release reports; null if it must report none.</summary>
    public string? PreviousError => Label("previous error");

    /// <summary>Text of the error that ends the script only with this release.</summary>
    public string? NewEnding => Label("now ends with");

    /// <summary>The phrase of the exception that allows another result.</summary>
    public string? Exception => Label("exception");

    /// <summary>The keys and files that differ because of the exception.</summary>
    public string[] Differences => Label("differs")?.Split(", ") ?? [];

    private static IEnumerable<Script> Read(string path) =>
        from section in File.ReadAllText(path).Split("\n## ").Skip(1)
        let parts = section.Split('\n', 2)
        select new Script($"{Path.GetFileName(path)}: {parts[0]}", path.EndsWith(".sh"), parts[1].Trim());

    private string? Label(string name)
    {
        var match = Regex.Match(Code, $"^# {name}: (.+)$", RegexOptions.Multiline);
        return match.Success ? match.Groups[1].Value : null;
    }
}
