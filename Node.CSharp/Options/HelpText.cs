using System.Text;

namespace Kv.Node.Options;

/// <summary>Generates the text of <c>kvnode --help</c> from the flag table.</summary>
internal static class HelpText
{
    private const int HelpColumn = 44;

    private const int WidthMax = 100;

    public static string Render()
    {
        var text = new StringBuilder();
        text.Append("kvnode: a replicated key-value store that speaks etcd's protocols.\n\n");
        text.Append("Usage: kvnode [flags]\n");
        text.Append("       kvnode init HOST,... [flags]                          create a cluster of nodes with --join\n");
        text.Append("       kvnode check [flags]                                  check whether a node would start\n");
        text.Append(
            "       kvnode edit-config FILE --set NAME=VALUE              change a configuration file\n");
        text.Append("       kvnode snapshot save|status|restore FILE [flags]\n");
        text.Append("       kvnode replay DIR [flags]                             explain what happened on a node\n");
        text.Append("       kvnode backup COMMAND URL [flags]                     list, verify, read or begin a backup\n");
        text.Append("       kvnode cluster-key [COMMAND] FILE [flags]             create, use or rotate a cluster key\n");
        text.Append("       kvnode certificate FILE [flags]                       create a CA or a TLS certificate\n");
        text.Append("       kvnode check-certificate [FILE] [flags]               check a certificate\n");
        text.Append("       kvnode reset-password DIR [flags]                     reset a forgotten root password\n");
        text.Append("       kvnode salvage DIR [flags]                            recover data from a damaged directory\n\n");
        text.Append("Without flags, kvnode runs a local node: clients use port 2379, data is stored in default.kv,\n");
        text.Append("and Ctrl-C stops it. Each command has its own --help.\n\n");
        text.Append("Flags have one or two dashes: --flag=value or --flag value. Each can also be set by an\n");
        text.Append("environment variable (ETCD_DATA_DIR or KV_DATA_DIR for --data-dir), or all of them\n");
        text.Append("in a YAML file with the flag names as keys.\n");
        var shown = FlagTable.Rows.Where(row => row.Kind != FlagKind.Legacy && row.NoEffect is null);
        foreach (var group in shown.GroupBy(row => row.Group).OrderBy(group => group.Key))
        {
            text.Append('\n').Append(group.Key).Append(":\n");
            foreach (var row in group)
            {
                var written = "  --" + row.Name + (row.Placeholder.Length > 0 ? " " + row.Placeholder : "");
                FlagSyntax.AppendHelp(text, written, row.Help, row.DefaultText, HelpColumn);
            }
        }

        text.Append("\nAccepted for compatibility with etcd, without effect:\n");
        AppendWrapped(text, FlagTable.Rows.Where(row => row.NoEffect is not null).Select(row => row.Name));
        return text.ToString();
    }

    private static void AppendWrapped(StringBuilder text, IEnumerable<string> names)
    {
        var length = 0;
        foreach (var name in names)
        {
            if (length == 0 || length + name.Length + 1 > WidthMax)
            {
                text.Append(length == 0 ? "  " : "\n  ").Append(name);
                length = name.Length + 2;
            }
            else
            {
                text.Append(' ').Append(name);
                length += name.Length + 1;
            }
        }

        text.Append('\n');
    }
}
