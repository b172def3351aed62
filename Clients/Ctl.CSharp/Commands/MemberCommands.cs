// The commands under "member", and move-leader.
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class MemberListCommand : CtlCommand
{
    private readonly Flag<string> _consistency = Flag.Text("consistency", "l: linearizable; s: serializable, which works without a leader.", "l");

    public MemberListCommand()
        : base("list", "Lists the members.") => Add(_consistency);

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override async Task RunAsync(Invocation run)
    {
        var isLinearizable = run.Get(_consistency) switch
        {
            "l" => true,
            "s" => false,
            var other => throw new CtlException(ExitCode.BadFeature, $"unknown consistency flag {GoText.Quote(other)}"),
        };
        using var connection = await run.ConnectAsync();
        var response = await connection.ReadAsync(
            Rpc.MemberList, new MemberListRequest { Linearizable = isLinearizable });
        var table = new Table(
            ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"],
            [.. response.Members.Select(member => (string[])
            [
                $"{member.ID:x}", member.Name.Length == 0 ? "unstarted" : "started", member.Name,
                string.Join(',', member.PeerURLs), string.Join(',', member.ClientURLs), member.IsLearner ? "true" : "false",
            ])]);
        run.Print(Reply.Of(response, response.Header, table.WriteSimple, fields =>
        {
            foreach (var member in response.Members)
            {
                fields.Id("ID", member.ID);
                fields.Quoted("Name", member.Name);
                fields.Quoted("PeerURL", member.PeerURLs);
                fields.Quoted("ClientURL", member.ClientURLs);
                fields.Field("IsLearner", member.IsLearner);
                fields.Blank();
            }
        }) with
        {
            Table = table,
            Json = run.Output.IsHex ? json => MemberId.WriteHex(json, response, run.Output.Is36) : json => json.Message(response),
        });
    }
}

internal sealed class MemberAddCommand : CtlCommand
{
    private readonly Flag<string> _peerUrls = Flag.Text("peer-urls", "Comma-separated peer URLs of the new member.");
    private readonly Flag<bool> _learner = Flag.Switch("learner", "Add a learner, which gets the data but has no vote.");

    public MemberAddCommand()
        : base("add", "Adds a member.", "<memberName> [options]") => Add(_peerUrls, _learner);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length > 0, "member name not provided");
        Invocation.Require(run.Words.Length == 1, "too many arguments");
        var urls = MemberId.Urls(run.Get(_peerUrls));
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.MemberAdd,
            new MemberAddRequest { PeerURLs = { urls }, IsLearner = run.Get(_learner) });
        var (name, member) = (run.Words[0], response.Member);
        var cluster = response.Members.SelectMany(
            other => other.PeerURLs.Select(url => $"{(other.ID == member.ID ? name : other.Name)}={url}"));
        run.Print(Reply.Of(response, response.Header, output =>
        {
            output.Line($"Member {member.ID,16:x} added {(member.IsLearner && output.Is36 ? "as learner " : "")}to cluster {response.Header.ClusterId,16:x}");
            output.Line();
            output.Line($"ETCD_NAME={GoText.Quote(name)}");
            output.Line($"ETCD_INITIAL_CLUSTER={GoText.Quote(string.Join(',', cluster))}");
            output.Line($"ETCD_INITIAL_ADVERTISE_PEER_URLS={GoText.Quote(run.Get(_peerUrls))}");
            output.Line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        }));
    }
}

internal sealed class MemberRemoveCommand() : CtlCommand("remove", "Removes a member.", "<memberID>")
{
    public override async Task RunAsync(Invocation run)
    {
        var id = MemberId.Parse(run.Words);
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.MemberRemove, new MemberRemoveRequest { ID = id });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Member {id,16:x} removed from cluster {response.Header.ClusterId,16:x}")));
    }
}

internal sealed class MemberUpdateCommand : CtlCommand
{
    private readonly Flag<string> _peerUrls = Flag.Text("peer-urls", "Comma-separated new peer URLs of the member.");

    public MemberUpdateCommand()
        : base("update", "Changes the peer URLs of a member.", "<memberID> [options]") => Add(_peerUrls);

    public override async Task RunAsync(Invocation run)
    {
        var id = MemberId.Parse(run.Words);
        var urls = MemberId.Urls(run.Get(_peerUrls));
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.MemberUpdate, new MemberUpdateRequest { ID = id, PeerURLs = { urls } });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Member {id,16:x} updated in cluster {response.Header.ClusterId,16:x}")));
    }
}

internal sealed class MemberPromoteCommand() : CtlCommand("promote", "Makes a learner a voting member.", "<memberID>")
{
    public override async Task RunAsync(Invocation run)
    {
        var id = MemberId.Parse(run.Words);
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(
            Rpc.MemberPromote, new MemberPromoteRequest { ID = id });
        run.Print(Reply.Of(response, response.Header, output => output.Line($"Member {id,16:x} promoted in cluster {response.Header.ClusterId,16:x}")));
    }
}

internal sealed class MoveLeaderCommand() : CtlCommand("move-leader", "Transfers leadership to another member.", "<transferee-member-id>")
{
    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, "move-leader command needs 1 argument");
        var target = CtlException.Parse(() => GoText.ParseMember(run.Words[0]));
        using var connection = await run.ConnectAsync();
        await Connector.FindClusterAsync(connection.Settings);
        foreach (var endpoint in connection.Endpoints)
        {
            using var member = await Connector.OpenAsync(connection.Settings with { Endpoints = [endpoint.Text] });
            var status = await member.ReadAsync(Rpc.Status, new StatusRequest());
            if (status.Header.MemberId == status.Leader)
            {
                var response = await member.WriteAsync(Rpc.MoveLeader, new MoveLeaderRequest { TargetID = target });
                run.Print(Reply.Of(response, response.Header, output => output.Line($"Leadership transferred from {status.Leader:x} to {target:x}")));
                return;
            }
        }

        throw new CtlException(ExitCode.BadArguments, $"no leader endpoint given at [{string.Join(' ', connection.Endpoints.Select(endpoint => endpoint.Text))}]");
    }
}

/// <summary>Parses the ids and URLs of members.</summary>
internal static class MemberId
{
    /// <summary>Parses the only argument.</summary>
    /// <exception cref="CtlException">There is not one argument, or it is not an id.</exception>
    public static ulong Parse(string[] words)
    {
        Invocation.Require(words.Length == 1, "member ID is not provided");
        return CtlException.Parse(
            () => GoText.ParseMember(words[0]), why => $"bad member ID arg ({why}), expecting ID in Hex");
    }

    /// <exception cref="CtlException">There are no URLs.</exception>
    public static string[] Urls(string text)
    {
        Invocation.Require(text.Length > 0, "member peer urls not provided");
        return text.Split(',');
    }

    /// <summary>Writes a list of members with ids in hexadecimal, as with --hex.</summary>
    public static void WriteHex(GoJson json, MemberListResponse response, bool is36) => json.Object(() => json
        .Name("header").Object(() => json
            .Name("cluster_id").Value($"{response.Header.ClusterId:x}")
            .Name("member_id").Value($"{response.Header.MemberId:x}")
            .Name("raft_term").Value(response.Header.RaftTerm))
        .Name("members").Array(response.Members, member => json.Object(() =>
        {
            json.Name("ID").Value($"{member.ID:x}");
            json.Name("name").Value(member.Name).Name("peerURLs").Value(member.PeerURLs);
            // etcdctl 3.5 spells it like this only here.
            json.Name(is36 ? "clientURLs" : "clientURLS").Value(member.ClientURLs.Count > 0 ? member.ClientURLs : null);
        })));
}
