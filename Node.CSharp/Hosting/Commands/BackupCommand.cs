using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Client.Core.Secrets;
using Kv.Common.Options;
using Kv.Common.Platform;
using Kv.Core.Mvcc;
using Kv.Node.Api.Inventories;
using Kv.Node.Api.Json;
using Kv.Node.Api.Kv;
using Kv.Node.Options;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode backup</c>: commands for a backup made with <c>--backup-to</c>.</summary>
internal static class BackupCommand
{
    public const string Name = "backup";

    private const string Help = """
        kvnode backup: manages a backup made with --backup-to.

        Usage: kvnode backup COMMAND DIR|s3://BUCKET/PREFIX [flags]

        Commands:
          list      Show which points in time can be restored, and which keys they need.
          find      Show the backups that restores and repairs have begun next to this one.
          status    Read a point in time, and show its revision and size.
          verify    Restore everything temporarily and compare it with the hashes of the cluster.
          keys      Print keys at a point in time as JSON.
          init      Let a cluster that already has a backup begin a new one in an empty destination.

        kvnode backup COMMAND --help shows the flags of a command. To restore a cluster, use
        kvnode snapshot restore --from.

        """;

    /// <summary>Runs the subcommand in the first argument, and returns the exit code.</summary>
    /// <param name="arguments">The arguments after <see cref="Name"/>.</param>
    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="IOException">The backup cannot be read, or does not contain the point in time.</exception>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var rest = arguments.Skip(1).ToArray();
        switch (arguments.Count > 0 ? arguments[0] : null)
        {
            case "list":
                return ListAsync(rest);
            case "find":
                return FindAsync(rest);
            case "status":
                return PrintStatusAsync(rest);
            case "verify":
                return VerifyAsync(rest);
            case "keys":
                return PrintKeysAsync(rest);
            case "init":
                return InitAsync(rest);
            case null or "help" or "--help" or "-help" or "-h":
                System.Console.Out.Write(Help);
                return Task.FromResult(0);
            case var other:
                throw new OptionsException($"unknown command \"{other}\" for kvnode backup: "
                    + "expected list, find, status, verify, keys or init");
        }
    }

    private static async Task<int> ListAsync(string[] arguments)
    {
        var source = new BackupSource();
        var isJson = false;
        var format = CommandFlag.WriteOut(value => isJson = value);
        if (!TryParse(source, "list", "Shows which points in time can be restored, and which keys they need.", [source.KeyFlag, format], arguments))
        {
            return 0;
        }

        await source.ListAsync(isJson);
        return 0;
    }

    private static async Task<int> FindAsync(string[] arguments)
    {
        var source = new BackupSource();
        const string summary = """
            Shows the other backups with the same name apart from a time at its end, as Restore-KvCluster
            and Repair-KvCluster begin them. They may belong to this cluster or to a copy of it.
            """;
        var isJson = false;
        if (!TryParse(source, "find", summary, [CommandFlag.WriteOut(value => isJson = value)], arguments))
        {
            return 0;
        }

        using var store = source.OpenStore();
        var found = await BackupNeighbors.FindAsync(
            source.From.Contains("://", StringComparison.Ordinal) ? source.From : store.Address,
            address => BackupStores.Open(address, ""),
            CancellationToken.None);
        foreach (var address in found.Select(UrlCredentials.Hide))
        {
            System.Console.Out.WriteLine(
                isJson ? $"{{\"destination\":\"{JsonEncodedText.Encode(address)}\"}}" : address);
        }

        return 0;
    }

    private static async Task<int> PrintStatusAsync(string[] arguments)
    {
        var source = new BackupSource();
        var isJson = false;
        const string summary = "Reads a point in time as a restore would, and shows its revision and size.";
        CommandFlag[] flags = [.. source.PointFlags, CommandFlag.WriteOut(value => isJson = value)];
        if (!TryParse(source, "status", summary, flags, arguments))
        {
            return 0;
        }

        using var restored = await source.ReadAsync(Path.GetTempPath(), BackupSource.Warn);
        var state = restored.State;
        var missing = MissingDataKeys.Of(state, restored.DataKeys);
        if (!isJson)
        {
            WarnOfKeyFile(missing.Required);
        }

        var inventory = await StateInventory.OfAsync(state, ValueReader.Local, CancellationToken.None);
        var report = new BackupReport(
            $"{state.ClusterId:x}", state.Revision, state.AppliedIndex, state.AppliedTerm,
            BackupNames.Text(restored.Second), state.SizeBytes)
        {
            Inventory = inventory.Lacking(missing),
        };
        System.Console.Out.WriteLine(isJson
            ? JsonSerializer.Serialize(report, CheckJson.Default.BackupReport)
            : $"cluster {report.ClusterId}, {restored.Point}, {GoSize.Show(report.SizeBytes)}");
        return 0;
    }

    private static async Task<int> VerifyAsync(string[] arguments)
    {
        var source = new BackupSource();
        const string summary = """
            Restores each snapshot and the log after it, and compares the result with the hash that the
            cluster computed for the next snapshot. Lists damaged and missing parts with the affected times.
            The exit code is 1 if there are any. The data of all snapshots is temporarily stored in the
            directory for temporary files (TMPDIR).
            """;
        if (!TryParse(source, "verify", summary, [source.KeyFlag], arguments))
        {
            return 0;
        }

        using var store = source.OpenStore();
        var archive = await BackupArchive.OpenAsync(store, CancellationToken.None);
        var isWhole = true;
        SortedSet<ulong> keysElsewhere = [];
        var findings =
            BackupVerification.RunAsync(archive, Path.GetTempPath(), CancellationToken.None, keysElsewhere);
        await foreach (var damage in findings)
        {
            isWhole = false;
            System.Console.Out.WriteLine($"damaged: {damage}");
        }

        if (archive.SingleCopies is > 0 and var single)
        {
            BackupSource.Warn($"objects with only one copy: {single}. A cluster of Kv 0.4.0 or later adds the second one while it runs");
        }

        if (isWhole)
        {
            System.Console.Out.WriteLine($"ok: the log and all snapshots ({archive.Snapshots.Count}) match the hashes of the cluster");
        }

        WarnOfKeyFile(keysElsewhere);
        return isWhole ? 0 : 1;
    }

    private static void WarnOfKeyFile(IReadOnlyCollection<ulong> dataKeys)
    {
        if (dataKeys.Count > 0)
        {
            var names = DataKeyText.NamesOf(dataKeys);
            BackupSource.Warn(DataKeyFile.Notice("the backup", names, DataKeyFile.CtlCommand));
        }
    }

    private static async Task<int> PrintKeysAsync(string[] arguments)
    {
        var source = new BackupSource();
        var prefix = "";
        var flag = new CommandFlag("prefix", "TEXT", "Print only keys that start with this text.", text => prefix = text);
        const string summary = """
            Prints keys at a point in time, in the format of etcd's JSON API: keys and values are in Base64.
            """;
        if (!TryParse(source, "keys", summary, [flag, .. source.PointFlags], arguments))
        {
            return 0;
        }

        using var restored = await source.ReadAsync(Path.GetTempPath(), BackupSource.Warn);
        System.Console.Error.WriteLine($"kvnode: read {restored.Point}");
        var (_, found) = restored.State.Range(RangeRequest.OfPrefix(Encoding.UTF8.GetBytes(prefix)));
        await using var output = Terminal.OpenOutput();
        await using var json = new Utf8JsonWriter(output);
        json.WriteStartObject();
        json.WriteStartObject("header");
        json.WriteString("revision", Text(restored.State.Revision));
        json.WriteEndObject();
        json.WriteStartArray("kvs");
        foreach (var row in found.Rows)
        {
            ProtoJsonWriter.Write(json, KvMessages.ToProto(row, ValueReader.Read(row)), withDefaults: true);
            await json.FlushAsync();
        }

        json.WriteEndArray();
        json.WriteString("count", Text(found.Count));
        json.WriteEndObject();
        return 0;
    }

    private static async Task<int> InitAsync(string[] arguments)
    {
        var source = new BackupSource();
        const string summary = """
            Prepares an empty destination for a new backup. A cluster that already has a backup does not
            write to an empty destination, because it may be a share that is not mounted. Run this as the
            user of kvnode after you have deleted the backup or changed --backup-to. The first backup of a
            cluster does not need it.
            """;
        var isJson = false;
        if (!TryParse(source, "init", summary, [CommandFlag.WriteOut(value => isJson = value)], arguments))
        {
            return 0;
        }

        using var store = source.OpenStore();
        if (isJson)
        {
            var hasBackup = await store.HasBackupAsync(CancellationToken.None);
            System.Console.Out.WriteLine(hasBackup ? """{"hasBackup":true}""" : """{"hasBackup":false}""");
        }

        await store.PrepareAsync(CancellationToken.None);
        if (!isJson)
        {
            System.Console.Out.WriteLine($"{store.Address} is ready for a new backup");
        }

        return 0;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Parses the arguments; prints the help and returns false if it was requested.</summary>
    private static bool TryParse(BackupSource source, string command, string summary, IReadOnlyList<CommandFlag> flags, string[] arguments)
    {
        var syntax = new CommandSyntax($"{Name} {command}", summary, flags) { Operand = "backup" };
        if (syntax.Parse(arguments) is { } address)
        {
            source.From = address;
            return true;
        }

        System.Console.Out.Write(syntax.Render());
        return false;
    }
}
