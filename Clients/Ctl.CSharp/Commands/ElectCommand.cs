using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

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
        var queue = new LockQueue(connection.Core, KvText.Encode(run.Words[0]));
        try
        {
            await (isListening
                ? ObserveAsync(run, queue, stop.Token)
                : CampaignAsync(run, queue, stop.Token));
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
        }
    }

    private static async Task ObserveAsync(Invocation run, LockQueue queue, CancellationToken stop)
    {
        using var watch = new LeaderWatch(queue, stop, Durations.Forever);
        while (true)
        {
            if (await watch.NextAsync() is { Key: { } key } leader)
            {
                run.Print(
                    KeyReplies.Of(
                        new RangeResponse { Header = leader.Header.ToWire(), Kvs = { key.ToWire() } }));
            }
        }
    }

    private static async Task CampaignAsync(Invocation run, LockQueue queue, CancellationToken stop)
    {
        var expired = new CtlException(ExitCode.Error, "elect: session expired");
        await LockCommand.HoldAsync(queue, KvText.Encode(run.Words[1]), LifeSeconds, expired, async claim =>
        {
            run.Print(KeyReplies.Of(LockCommand.ResponseOf(claim)));
            await claim.WhenLostAsync(stop);
            throw expired;
        }, stop);
    }
}
