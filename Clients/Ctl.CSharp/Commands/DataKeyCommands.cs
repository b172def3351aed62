// The commands for the key that encrypts secrets.
using Kv.Common.Platform;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class DataKeySaveCommand()
    : CtlCommand("save", "Saves the data keys, which the restore of a snapshot needs.", "<filename>")
{
    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Json, OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override string Details => """
        Only you can read the file. It has all earlier keys, so it also restores older snapshots.
        An existing file is replaced only if it has no other keys. The command needs root.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "data-key save expects one argument");
        var path = run.Words[0];
        using var connection = await run.ConnectAsync();
        var content = await new SecretClient(connection.Core, CancellationToken.None).SaveDataKeysAsync();
        Invocation.Require(DataKeyFile.HasKeys(content), DataKeyFile.NoKey, ExitCode.Error);
        try
        {
            Invocation.Require(
                DataKeyFile.MayReplace(PrivateFiles.Replaceable(path), content),
                DataKeyFile.IsForeign(path),
                ExitCode.Error);
            await PrivateFiles.WriteWholeAsync(path, async file =>
            {
                await file.WriteAsync(content);
                return content.Length;
            });
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.Error, $"cannot write {path}: {problem.Message}", problem);
        }

        run.Output.Line($"Data keys saved at {path}");
    }
}

internal sealed class DataKeyReplaceCommand()
    : CtlCommand("replace", "Encrypts all secrets with a new data key.")
{
    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Json, OutputFormat.Table, OutputFormat.Fields, OutputFormat.Protobuf];

    public override string Details => """
        No key or revision changes, so clients notice nothing. If the command is interrupted, run it
        again. It needs root.
        """;

    public override async Task RunAsync(Invocation run)
    {
        using var connection = await run.ConnectAsync();
        var reply = await new SecretClient(connection.Core, CancellationToken.None).ReplaceDataKeyAsync();
        run.Output.Line($"Data key {reply.DataKey} now encrypts all versions of secrets ({reply.Versions})");
        if (reply.IsContinued)
        {
            run.Output.Line(DataKeyFile.Continued);
        }

        if (reply.IsInBackup)
        {
            run.Output.Line(DataKeyFile.InBackup);
        }

        run.Output.Line(DataKeyFile.Outdated(DataKeyFile.CtlCommand));
    }
}
