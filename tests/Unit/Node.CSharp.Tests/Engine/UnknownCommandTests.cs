using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Protocol;
using Kv.Node.Tests.Http;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class UnknownCommandTests
{
    [Fact]
    public async Task A_command_of_a_later_release_stops_the_member()
    {
        await using var node = await RunningNode.StartAsync();
        byte[] command = [0, 0, 0, 0, 0, 0, 0, 0, 200];

        node.Engine.PeerHandler.Received(
            new Message(2, node.Engine.Context.MemberId, 0, MessageBody.NewPropose(EntryKind.Normal, [command], [])));

        var fault = await node.Engine.Fault.WaitAsync(RunningNode.TimeLimit);
        Assert.Contains("upgrade kvnode", fault.Message, StringComparison.Ordinal);
        Assert.True(node.Engine.Store.State.AppliedIndex < node.Engine.Raft.State.Status.Commit);
    }

    [Fact]
    public async Task A_request_that_cannot_be_decoded_never_reaches_the_log()
    {
        await using var node = await RunningNode.StartAsync();

        var refusal = await Assert.ThrowsAsync<EtcdException>(
            async () => await node.Engine.Store.ProposeOwnAsync(Command.NewAlarmRaise(1, (AlarmKind)9), CancellationToken.None));

        Assert.Equal(StatusCode.InvalidArgument, refusal.Code);
        await node.Engine.Store.ProposeOwnAsync(Command.Nothing, CancellationToken.None);
    }
}
