using Google.Protobuf;
using Grpc.Core;
using Kv.Ctl.Client;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Node.Protos;
using Kv.Node.Protos.Elections;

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
        catch (RpcException problem)
        {
            throw await connection.ExplainAsync(problem);
        }
    }

    private static async Task ObserveAsync(Invocation run, Connection connection, ByteString name, CancellationToken stop)
    {
        // A stream is silent while nobody leads, and etcd ends it without a reason if it refuses the caller. So a read before each
        // stream checks the connection and the permissions, and renews the login.
        var (key, end) = KeyRange.Of($"{run.Words[0]}/", null, isPrefix: true, isFromKey: false);
        var probe = new RangeRequest { Key = key, RangeEnd = end, CountOnly = true };
        await connection.ReadAsync(connection.Kv.RangeAsync, probe).WaitAsync(stop);
        KeyValue? printed = null;
        while (true)
        {
            try
            {
                using var leaders = new Election.ElectionClient(connection.Invoker)
                    .Observe(new LeaderRequest { Name = name }, connection.Streaming(stop, needsLeader: true));
                await foreach (var leader in leaders.ResponseStream.ReadAllAsync(stop))
                {
                    if (!leader.Kv.Equals(printed))
                    {
                        printed = leader.Kv;
                        run.Print(KeyReplies.Of(new RangeResponse { Header = leader.Header, Kvs = { leader.Kv } }));
                    }
                }
            }
            catch (RpcException problem) when (Retry.IsTemporary(problem) || connection.NeedsLogin(problem.Status.Detail))
            {
                // The next stream starts with the current leader.
            }

            await Task.Delay(Retry.Pause, stop);
            await Retry.UntilAsync(() => connection.ReadAsync(connection.Kv.RangeAsync, probe), stop);
        }
    }

    private static async Task CampaignAsync(Invocation run, Connection connection, ByteString name, CancellationToken stop)
    {
        await using var session = await Session.OpenAsync(connection, LifeSeconds);
        var claim = new Claim(connection, session, name);
        if (await claim.AcquireAsync(RawText.Encode(run.Words[1]), stop) is { } won)
        {
            run.Print(KeyReplies.Of(won));
            await claim.WhenLostAsync(stop);
        }

        throw new CtlException(ExitCode.Error, "elect: session expired");
    }
}
