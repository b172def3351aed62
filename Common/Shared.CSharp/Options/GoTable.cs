using System.Text;

namespace Kv.Common.Options;

/// <summary>Formats framed tables like etcd's tools: headings are centered and in capitals, and cells are aligned to the
/// right.</summary>
internal static class GoTable
{
    public static string Show(IReadOnlyList<string> headings, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        var widths = headings.Select((heading, i) => rows.Select(row => Width(row[i])).Prepend(Width(heading)).Max()).ToArray();
        var line = "+" + string.Concat(widths.Select(width => new string('-', width + 2) + "+")) + "\n";
        var text = new StringBuilder(line).Append('|').AppendJoin("", headings.Zip(widths, Center)).Append('\n').Append(line);
        foreach (var row in rows)
        {
            text.Append('|').AppendJoin("", row.Zip(widths, (cell, width) => $" {Spaces(width - Width(cell))}{cell} |")).Append('\n');
        }

        return text.Append(rows.Count > 0 ? line : "").ToString();
    }

    private static string Center(string heading, int width)
    {
        var left = (width - Width(heading)) / 2;
        return $" {Spaces(left)}{heading.ToUpperInvariant()}{Spaces(width - Width(heading) - left)} |";
    }

    private static string Spaces(int count) => new(' ', count);

    private static int Width(string text) => text.EnumerateRunes().Count();
}
