using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.V2;

internal static class V2Members
{
    private const string Path = "/v2/members";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public static Command Health => new V2Command(
        "cluster-health", "Checks each member.", "", HealthAsync, Flag.Switch("forever", "Repeat the check every 10 seconds.", letter: "f"));

    public static Command Group => new CommandGroup(
        "member", "Manages the members of the cluster.",
        new V2Command("list", "Lists the members.", "", ListAsync),
        new V2Command("add", "Adds a member.", "<name> <peerURL>", AddAsync),
        new V2Command("remove", "Removes a member.", "<memberID>", RemoveAsync),
        new V2Command("update", "Changes the peer URLs of a member.", "<memberID> <peerURLs>", UpdateAsync));

    /// <summary>A member, as both APIs describe it.</summary>
    private sealed record Item(string Id, string Name, string[] PeerUrls, string[] ClientUrls, bool IsLeader);

    private static async Task ListAsync(V2Run run)
    {
        foreach (var member in await MembersAsync(run.Client))
        {
            var peers = string.Join(',', member.PeerUrls);
            run.Output.Line(member.Name.Length == 0
                ? $"{member.Id}[unstarted]: peerURLs={peers}"
                : $"{member.Id}: name={member.Name} peerURLs={peers} clientURLs={string.Join(',', member.ClientUrls)} isLeader={(member.IsLeader ? "true" : "false")}");
        }
    }

    private static async Task AddAsync(V2Run run)
    {
        V2Run.Require(run.Words.Length == 2, "Provide a name and a single member peerURL");
        var (name, url) = (run.Words[0], run.Words[1]);
        var added = await run.Client.SendAsync(HttpMethod.Post, Path, V2Client.Json(new JsonObject { ["peerURLs"] = new JsonArray(url) }));
        var id = $"{added!["id"]}";
        run.Output.Line($"Added member named {name} with ID {id} to cluster");
        var cluster = (await MembersAsync(run.Client)).SelectMany(
            member => member.PeerUrls.Select(peer => $"{(member.Id == id ? name : member.Name)}={peer}"));
        run.Output.Line();
        run.Output.Line($"ETCD_NAME={GoText.Quote(name)}");
        run.Output.Line($"ETCD_INITIAL_CLUSTER={GoText.Quote(string.Join(',', cluster))}");
        run.Output.Line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    private static async Task RemoveAsync(V2Run run)
    {
        var id = run.Words.Length == 1 ? run.Words[0] : throw V2Run.Fail("Provide a single member ID");
        var members = await MembersAsync(run.Client);
        if (members.All(member => member.Id != id))
        {
            throw V2Run.Fail(members.FirstOrDefault(member => member.Name == id) is { } named
                ? $"Found a member named {id}; if this is correct, please use its ID: {named.Id}"
                : $"Couldn't find a member in the cluster with an ID of {id}.");
        }

        await run.Client.SendAsync(HttpMethod.Delete, $"{Path}/{id}");
        run.Output.Line($"Removed member {id} from cluster");
    }

    private static async Task UpdateAsync(V2Run run)
    {
        V2Run.Require(
            run.Words.Length == 2,
            "Provide an ID and a list of comma separated peerURL "
                + "(0xabcd http://example.com,http://example1.com)");
        var urls = new JsonArray([.. run.Words[1].Split(',').Select(url => (JsonNode)url)]);
        await run.Client.SendAsync(HttpMethod.Put, $"{Path}/{run.Words[0]}", V2Client.Json(new JsonObject { ["peerURLs"] = urls }));
        run.Output.Line($"Updated member with ID {run.Words[0]} in cluster");
    }

    private static async Task HealthAsync(V2Run run)
    {
        while (true)
        {
            var isHealthy = false;
            foreach (var member in await MembersAsync(run.Client))
            {
                isHealthy |= await CheckAsync(run, member);
            }

            run.Output.Line($"cluster is {(isHealthy ? "healthy" : "unhealthy")}");
            if (!run.Get<bool>("--forever"))
            {
                if (!isHealthy)
                {
                    throw new CtlException((ExitCode)V2ExitCode.Unhealthy, "");
                }

                return;
            }

            run.Output.Line("\nnext check after 10 second...\n");
            run.Output.Flush();
            await Task.Delay(Interval);
        }
    }

    private static async Task<bool> CheckAsync(V2Run run, Item member)
    {
        if (member.ClientUrls.Length == 0)
        {
            run.Output.Line($"member {member.Id} is unreachable: no available published client urls");
            return false;
        }

        foreach (var url in member.ClientUrls)
        {
            // The check needs no login, and the member's URL may lack TLS.
            using var client = new V2Client(run.Client.Settings with { Endpoints = [url], User = "" });
            try
            {
                var health = (await client.SendAsync(HttpMethod.Get, "/health"));
                if ($"{health?["health"]}" == "true")
                {
                    run.Output.Line($"member {member.Id} is healthy: got healthy result from {url}");
                    return true;
                }
            }
            catch (V2Exception)
            {
                // An unhealthy member returns an error status.
            }
            catch (KvException problem)
            {
                run.Output.Line($"failed to check the health of member {member.Id} on {url}: {problem.Message}");
                continue;
            }

            run.Output.Line($"member {member.Id} is unhealthy: got unhealthy result from {url}");
            return false;
        }

        run.Output.Line($"member {member.Id} is unreachable: [{string.Join(' ', member.ClientUrls)}] are all unreachable");
        return false;
    }

    private static async Task<IReadOnlyList<Item>> MembersAsync(V2Client client)
    {
        try
        {
            var members = (await client.SendAsync(HttpMethod.Get, Path))!["members"]!.AsArray();
            var leader = $"{(await client.SendAsync(HttpMethod.Get, $"{Path}/leader"))!["id"]}";
            return [.. members.Select(member => new Item(
                $"{member!["id"]}", $"{member["name"]}", Texts(member["peerURLs"]), Texts(member["clientURLs"]), $"{member["id"]}" == leader))];
        }
        catch (V2Exception problem) when (problem.Status == HttpStatusCode.NotFound)
        {
            // Nodes serve the v2 API only with --enable-v2, but every node can list its members.
            return await NewMembersAsync(client.Settings);
        }
    }

    private static async Task<IReadOnlyList<Item>> NewMembersAsync(ClientSettings settings)
    {
        using var connection = await Connector.OpenAsync(settings);
        var list = await connection.ReadAsync(Rpc.MemberList, new MemberListRequest { Linearizable = true });
        var status = await connection.ReadAsync(Rpc.Status, new StatusRequest());
        return [.. list.Members.Select(member => new Item($"{member.ID:x}", member.Name, [.. member.PeerURLs], [.. member.ClientURLs], member.ID == status.Leader))];
    }

    private static string[] Texts(JsonNode? list) => [.. (list as JsonArray ?? []).Select(text => $"{text}")];
}
