using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class CompactionCommand : CtlCommand
{
    private readonly Flag<bool> _physical = Flag.Switch("physical", "Wait until the old revisions are removed.");

    public CompactionCommand()
        : base("compaction", "Deletes the history before a revision.", "[options] <revision>") => Add(_physical);

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "compaction command needs 1 argument");
        var revision = CtlException.Parse(() => GoText.ParseInteger(run.Words[0]), code: ExitCode.Error);
        using var connection = await run.ConnectAsync();
        await connection.WriteAsync(
            Rpc.Compact, new CompactionRequest { Revision = revision, Physical = run.Get(_physical) }, run.Get(_physical) ? run.Unlimited : null);
        run.Output.Line($"compacted revision {revision}");
    }
}
