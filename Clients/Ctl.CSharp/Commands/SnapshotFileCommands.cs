// The commands for snapshot files. kvnode, which is in the same folder, reads them.
using System.Diagnostics;
using System.Text.Json;
using Kv.Common.Options;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Commands;

internal sealed class SnapshotStatusCommand() : CtlCommand("status", "Shows a summary of a snapshot.", "<filename>")
{
    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Protobuf];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "snapshot status requires exactly one argument");
        using var json = JsonDocument.Parse(await NodeProgram.ReadAsync("snapshot", "status", run.Words[0], "--write-out=json"));
        var summary = json.RootElement;
        var (hash, revision, keys, size, version) = (
            summary.GetProperty("hash").GetUInt32(), summary.GetProperty("revision").GetInt64(), summary.GetProperty("totalKey").GetInt64(),
            summary.GetProperty("totalSize").GetInt64(), summary.GetProperty("version").GetString()!);
        var table = new Table(
            ["hash", "revision", "total keys", "total size", .. run.Output.Is36 ? ["storage version"] : Array.Empty<string>()],
            [[$"{hash:x}", $"{revision}", $"{keys}", GoSize.Show(size), .. run.Output.Is36 ? [version] : Array.Empty<string>()]]);
        run.Print(new Reply
        {
            Simple = table.WriteSimple,
            Table = table,
            Json = output => output.Object(() =>
            {
                output.Name("hash").Value(hash).Name("revision").Value(revision).Name("totalKey").Value(keys).Name("totalSize").Value(size);
                output.Optional("version", run.Output.Is36 ? version : null);
            }),
            Fields = fields =>
            {
                fields.Field("Hash", hash);
                fields.Field("Revision", revision);
                fields.Field("Keys", keys);
                fields.Field("Size", size);
                fields.Only36?.Field("Version", version);
            },
        });
    }
}

/// <summary><c>snapshot restore</c>: creates the data directory of a kvnode from a snapshot.</summary>
internal sealed class SnapshotRestoreCommand : CtlCommand
{
    public SnapshotRestoreCommand()
        : base("restore", "Creates the data directory of a new kvnode from a snapshot.", "<filename> [options]") => Add(
            Flag.Text("name", "Name of the member.", "default"),
            Flag.Text("data-dir", "Data directory to create."),
            Flag.Text("wal-dir", "Directory of the log, if it is not in the data directory."),
            Flag.Text("initial-cluster", "Members of the new cluster: comma-separated name=URL pairs."),
            Flag.Text("initial-cluster-token", "Distinguishes clusters created with the same URLs.", "etcd-cluster"),
            Flag.Text("initial-advertise-peer-urls", "Peer URLs of the member.", "http://localhost:2380"),
            Flag.Text("data-key-file", "File with the data keys of the secrets, from data-key save."),
            Flag.Switch("without-secrets", "If a data key is missing, continue without its secrets."),
            Flag.Switch("skip-hash-check", "Accept a file whose checksum is missing or wrong."),
            Flag.Number("bump-revision", "Increase the revision by exactly this number; 0: keep it."),
            Flag.Text("bump-time", "The current time, the same for all members; sets the default increase."),
            Flag.Switch("mark-compacted", "As in etcdutl; a raised revision is always compacted."),
            Flag.Number("initial-memory-map-size", "Ignored; accepted for compatibility."));

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "snapshot restore requires exactly one argument");
        var given = Options.Cast<Flag>().Where(flag => flag.IsGiven(run.Parsed)).Select(flag => $"{flag.Name}={run.Parsed.GetResult(flag)!.Tokens[^1].Value}");
        // Scripts for etcd expect the saved revision. A flag of the user comes later, and replaces this one.
        string[] defaults = ProgramName.IsEtcdctl ? ["--bump-revision=0"] : [];
        string[] arguments = ["snapshot", "restore", run.Words[0], .. defaults, .. given];
        run.Output.Write(await NodeProgram.ReadAsync(arguments));
    }
}

/// <summary>Runs the kvnode in the same folder, or in the PATH.</summary>
internal static class NodeProgram
{
    /// <summary>Runs a command, and returns its output.</summary>
    /// <exception cref="CtlException">The command failed, or there is no kvnode.</exception>
    public static async Task<string> ReadAsync(params string[] arguments)
    {
        var program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "kvnode.exe" : "kvnode");
        // The .NET tool and the PowerShell module have one program for all systems, which runs with dotnet.
        var library = Path.ChangeExtension(program, "dll");
        var start = File.Exists(program) ? new ProcessStartInfo(program, arguments)
            : File.Exists(library) ? ProgramStart.Of(Find("dotnet"), [library, .. arguments])
            : ProgramStart.Of(Find("kvnode"), arguments);
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        using var process = Subprocess.Start(start, start.FileName);
        var error = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode == 0 && !ProgramName.IsEtcdctl)
        {
            var warnings = (await error).Replace("kvnode: warning:", "Warning:", StringComparison.Ordinal);
            await Console.Error.WriteAsync(warnings);
        }

        return process.ExitCode == 0
            ? output
            : throw new CtlException(ExitCode.Error, (await error).Trim().Replace("kvnode: ", "", StringComparison.Ordinal));
    }

    private static string Find(string name) => ProgramPath.Find(name) ?? throw new CtlException(
        ExitCode.Error, $"this command needs {name}, which is neither in {AppContext.BaseDirectory} nor in the PATH");
}
