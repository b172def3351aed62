using Google.Protobuf;
using Kv.Common.Platform;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class SnapshotSaveCommand() : CtlCommand("save", "Saves a snapshot of a member to a file.", "<filename>")
{
    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "snapshot save expects one argument");
        var path = run.Words[0];
        using var connection = await run.ConnectAsync();
        if (connection.Endpoints.Count > 1)
        {
            // A member that was cut off would save old data. With a single endpoint, a member can be saved without a leader.
            await connection.ReadAsync(Rpc.Range, new RangeRequest { Key = ByteString.CopyFromUtf8("health") });
        }

        SavedSnapshot saved;
        try
        {
            saved = await PrivateFiles.WriteWholeAsync(
                path, file => SnapshotDownload.RunAsync(connection, file, run.Unlimited));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.Error, $"cannot write {path}: {problem.Message}", problem);
        }

        run.Output.Line($"Snapshot saved at {path}");
        if (run.Output.Is36 && saved.Version.Length > 0)
        {
            run.Output.Line($"Server version {saved.Version}");
        }

        if (saved.DataKeys.Length > 0 && !ProgramName.IsEtcdctl)
        {
            var notice = DataKeyFile.Notice(path, saved.DataKeys, DataKeyFile.CtlCommand);
            await Console.Error.WriteLineAsync($"Warning: {notice}");
        }
    }
}
