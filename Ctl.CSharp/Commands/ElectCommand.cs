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
        var elections = new Election.ElectionClient(connection.Invoker);
        var name = RawText.Encode(run.Words[0]);
        try
        {
            await (isListening
                ? ObserveAsync(run, connection, elections, name, stop.Token)
                : CampaignAsync(run, connection, elections, name, stop.Token));
        }
        catch (Exception problem) when (stop.Token.IsCancellationRequested && problem is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled })
        {
        }
        catch (RpcException problem)
        {
            throw await connection.ExplainAsync(problem);
        }
    }

    private static async Task ObserveAsync(
        Invocation run, Connection connection, Election.ElectionClient elections, ByteString name, CancellationToken stop)
    {
        using var leaders = elections.Observe(new LeaderRequest { Name = name }, connection.Streaming(stop));
        while (await leaders.ResponseStream.MoveNext(stop))
        {
            var leader = leaders.ResponseStream.Current;
            run.Print(KeyReplies.Of(new RangeResponse { Header = leader.Header, Kvs = { leader.Kv } }));
        }

        throw new CtlException(ExitCode.Error, "elect: observer lost");
    }

    private static async Task CampaignAsync(
        Invocation run, Connection connection, Election.ElectionClient elections, ByteString name, CancellationToken stop)
    {
        await using var session = await Session.OpenAsync(connection, LifeSeconds);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, session.Lost);
        try
        {
            var request = new CampaignRequest { Name = name, Lease = session.Id, Value = RawText.Encode(run.Words[1]) };
            var won = await elections.CampaignAsync(request, connection.Streaming(end.Token));
            run.Print(KeyReplies.Of(await connection.ReadAsync(connection.Kv.RangeAsync, new RangeRequest { Key = won.Leader.Key })));
            await Task.Delay(Timeout.Infinite, end.Token);
        }
        catch (Exception) when (session.Lost.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Error, "elect: session expired");
        }
    }
}
