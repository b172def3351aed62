// Parts of the pages in docs/ that are generated from the code. Each is between two comments with its name.
using System.Text.RegularExpressions;

namespace Harness;

/// <summary>A page in docs/.</summary>
internal static class DocsPage
{
    private const string WriteVariable = "KV_WRITE_GOLDENS";

    /// <summary>The folder with Mixed.sln.</summary>
    public static string Repository { get; } = Path.GetDirectoryName(Tools.Scripts)!;

    /// <summary>Whether tests write the generated parts instead of checking them.</summary>
    public static bool IsWriting => Environment.GetEnvironmentVariable(WriteVariable) == "1";

    /// <summary>Checks a generated part of a page; with KV_WRITE_GOLDENS=1, writes it instead.</summary>
    /// <param name="page">The file name.</param>
    /// <param name="part">The name in the comments around the part.</param>
    /// <param name="made">The generated text, without the comments.</param>
    /// <exception cref="InvalidDataException">The page has a different text.</exception>
    public static void HasPart(string page, string part, string made)
    {
        var path = Path.Combine(Repository, "docs", page);
        var text = File.ReadAllText(path);
        var (begin, end) = ($"<!-- made from the code: {part} -->\n", $"<!-- end of {part} -->");
        var start = text.IndexOf(begin, StringComparison.Ordinal) + begin.Length;
        var stop = text.IndexOf(end, StringComparison.Ordinal);
        if (start < begin.Length || stop < start)
        {
            throw new InvalidDataException($"docs/{page} has no {begin}{end}");
        }

        made = $"\n{made.Trim()}\n\n";
        if (IsWriting)
        {
            File.WriteAllText(path, text[..start] + made + text[stop..]);
        }
        else if (text[start..stop] != made)
        {
            var project = Path.GetRelativePath(Repository, Path.Combine(AppContext.BaseDirectory, "../../.."));
            var (old, present) = (text[start..stop].Split('\n'), made.Split('\n'));
            throw new InvalidDataException(
                $"docs/{page} is outdated in the part {part}:\n"
                + string.Concat(old.Except(present).Select(line => $"- {line}\n").Concat(present.Except(old).Select(line => $"+ {line}\n")))
                + $"To update it, run:\n{WriteVariable}=1 dotnet test {project} --filter DocsTests");
        }
    }

    /// <summary>Returns the regions of a C# file as Markdown code blocks.</summary>
    public static IEnumerable<(string Name, string Code)> Regions(string file) =>
        from Match region in Regex.Matches(File.ReadAllText(Path.Combine(Repository, file)), @"^( *)#region (.*)\n((?:.*\n)*?) *#endregion", RegexOptions.Multiline)
        select (region.Groups[2].Value, $"```csharp\n{Regex.Replace(region.Groups[3].Value, $"^{region.Groups[1]}", "", RegexOptions.Multiline)}```");

    /// <summary>Formats a Markdown table.</summary>
    public static string Table(string[] headings, IEnumerable<string[]> rows) =>
        string.Concat(rows.Prepend([.. headings.Select(_ => "---")]).Prepend(headings).Select(Row));

    /// <summary>Formats text as Markdown code; empty text stays empty.</summary>
    public static string Code(string text) => text.Length == 0 ? "" : $"`{text}`";

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", @"\|", StringComparison.Ordinal)))} |\n";
}
