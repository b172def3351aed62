using System.Globalization;
using System.Text.Json;
using Kv.Common.Options;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.EtcdFile;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot status</c>: shows a summary of a snapshot. The fields and the three output formats are the same as
/// etcd's, because scripts parse them.</summary>
internal static class StatusCommand
{
    private const string Summary = """
        Shows the hash, revision, number of keys, size and storage version of a snapshot or of the
        database file in etcd's data directory. Checks every page, and the checksum if there is one. Keys
        are counted as in etcd 3.6; earlier releases count everything in the file.
        """;

    private static readonly string[] Headings = ["hash", "revision", "total keys", "total size", "storage version"];

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="StorageException">The file cannot be read, or is damaged.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var form = "simple";
        var syntax = new CommandSyntax("snapshot status", Summary,
        [
            new CommandFlag("write-out", "simple|table|json", "Output format.",
                text => form = FlagValue.Choice(text, "simple", "table", "json"))
            {
                Short = "w",
                Default = form,
            },
        ]);
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        System.Console.Out.Write(Show(SnapshotSummary.Of(new PhysicalDisk(), path), form));
        return 0;
    }

    private static string Show(SnapshotSummary summary, string form)
    {
        if (form == "json")
        {
            return $"{{\"hash\":{summary.Hash},\"revision\":{summary.Revision},\"totalKey\":{summary.TotalKeys},"
                + $"\"totalSize\":{summary.TotalBytes},\"version\":\"{JsonEncodedText.Encode(summary.Version)}\"}}\n";
        }

        string[] cells =
        [
            summary.Hash.ToString("x", CultureInfo.InvariantCulture),
            summary.Revision.ToString(CultureInfo.InvariantCulture),
            summary.TotalKeys.ToString(CultureInfo.InvariantCulture),
            GoSize.Show(summary.TotalBytes),
            summary.Version,
        ];
        return form == "simple" ? string.Join(", ", cells) + "\n" : GoTable.Show(Headings, [cells]);
    }
}
