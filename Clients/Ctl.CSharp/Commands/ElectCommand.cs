using Google.Protobuf;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Node.Protos;

namespace Kv.Ctl.Commands;

internal sealed class ElectCommand : CtlCommand
{
    private const int LifeSeconds = 60;

    private readonly Flag<bool> _listen = Flag.Switch("listen", "Print each leader instead of becoming one.", letter: "l");

    public ElectCommand()
        : base("elect", "Takes part in an election, or observes it.", "<election-name> [proposal]") => Add(_listen);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length is 1 or 2, "elect takes one election name argument and an optional proposal argument");
        var isListening = run.Get(_listen);
        Invocation.Require(run.Words.Length == 2 || isListening, "no proposal argument but -l not set");
        Invocation.Require(run.Words.Length == 1 || !isListening, "proposal given but -l is set");
        using var connection = await run.ConnectAsync();
        using var stop = new StopSignal();
        var name = RawText.Encode(run.Words[0]);
        try
        {
            await (isListening
                ? ObserveAsync(run, connection, name, stop.Token)
                : CampaignAsync(run, connection, name, stop.Token));
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
        }
    }

    private static async Task ObserveAsync(Invocation run, Connection connection, ByteString name, CancellationToken stop)
    {
        await foreach (var leader in Leaders.ObserveAsync(connection, name, stop).Where(leader => leader.Kvs.Count > 0))
        {
            run.Print(KeyReplies.Of(new RangeResponse { Header = leader.Header, Kvs = { leader.Kvs } }));
        }
    }

    private static async Task CampaignAsync(Invocation run, Connection connection, ByteString name, CancellationToken stop)
    {
        await using var lease = await LeaseKeeper.GrantAsync(connection, LifeSeconds, CancellationToken.None);
        var claim = new Claim(connection, lease, name);
        if (await claim.AcquireAsync(RawText.Encode(run.Words[1]), stop) is { } won)
        {
            run.Print(KeyReplies.Of(won));
            await claim.WhenLostAsync(stop);
        }

        throw new CtlException(ExitCode.Error, "elect: session expired");
    }
}
