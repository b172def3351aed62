using System.Net;
using Etcdserverpb;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>A new member sends requests before it has chosen the id of its directory.</summary>
public sealed class DelayedRosterTests
{
    [Fact]
    public async Task A_request_without_the_directory_id_is_refused_only_from_another_process()
    {
        using var cluster = await TestCluster.StartAsync(2);
        await Rosters.WhenSavedAsync(cluster.Nodes);
        var (sender, receiver) = (cluster.Nodes[0], cluster.Nodes[1]);
        var (from, to) = (await IdsOfAsync(sender), await IdsOfAsync(receiver));
        using var http = new HttpClient();
        using var probe = await http.GetAsync(new Uri($"{sender.PeerUrl}/raft/probing"));

        var delayed = await SendAsync(probe.Headers.GetValues("X-Raft-Process").Single());
        var wiped = await SendAsync(process: "1");

        Assert.Equal(HttpStatusCode.OK, delayed.Status);
        Assert.Equal(
            (HttpStatusCode.PreconditionFailed, $"member {from.MemberId:x} has lost its data\n"), wiped);

        async Task<(HttpStatusCode Status, string Text)> SendAsync(string process)
        {
            var url = $"{receiver.PeerUrl}/members/position";
            using var request = new HttpRequestMessage(HttpMethod.Get, url);
            request.Headers.Add("X-Etcd-Cluster-ID", $"{from.ClusterId:x}");
            request.Headers.Add("X-Server-From", $"{from.MemberId:x}");
            request.Headers.Add("X-Raft-To", $"{to.MemberId:x}");
            request.Headers.Add("X-Raft-Process", process);
            request.Headers.Add("X-Raft-Roster", "none");
            using var response = await http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    private static async Task<ResponseHeader> IdsOfAsync(Node node)
    {
        using var client = new Client(node.ClientUrl);
        return (await client.Maintenance.StatusAsync(new())).Header;
    }
}
