using Etcdserverpb;
using Grpc.Core;
using Harness;
using Torture.Hosts;
using Cluster = Torture.Hosts.Cluster;
using Member = Torture.Hosts.Member;

namespace Torture.Faults;

/// <summary>Changes members and leaders while the cluster has faults, like an operator: replaces members, transfers leadership,
/// and retries after errors.</summary>
internal sealed class Operators(Cluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Replaces a member by one without data: removes it, adds it as a learner, and promotes it.</summary>
    /// <exception cref="TimeoutException">The cluster did not accept a change in time.</exception>
    public async Task ReplaceAsync(Member member)
    {
        await UntilAsync(member, "removed", async (client, row) =>
        {
            if (row is not null)
            {
                await client.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = row.ID }, deadline: Deadline());
            }

            return row is null;
        });
        member.Kill();
        member.Wipe();
        await JoinAsync(member, promote: true);
    }

    /// <summary>Adds a member without data as a learner, and starts it.</summary>
    /// <exception cref="TimeoutException">The cluster did not accept a change in time.</exception>
    public async Task JoinAsync(Member member, bool promote)
    {
        await UntilAsync(member, "added", async (client, row) =>
        {
            if (row is null)
            {
                await client.Cluster.MemberAddAsync(
                    new MemberAddRequest { PeerURLs = { member.PeerUrl }, IsLearner = true }, deadline: Deadline());
            }

            return row is not null;
        });
        await UntilAsync(member, promote ? "promoted" : "started", async (client, row) =>
        {
            // A member that finds no cluster to join, or unexpected members, exits with an error.
            if (member.Process is null or { HasExited: true })
            {
                member.Kill();
                member.Start(joins: await PresentAsync(client));
            }

            if (promote && row is { IsLearner: true })
            {
                await client.Cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = row.ID }, deadline: Deadline());
            }

            return promote ? row is { IsLearner: false } : row is { Name.Length: > 0 };
        });
    }

    /// <summary>Asks the leader to transfer its leadership to a member. It may refuse.</summary>
    public async Task TransferAsync(Member to, CancellationToken end)
    {
        foreach (var member in cluster.Members)
        {
            try
            {
                var id = (await to.Client.Maintenance.StatusAsync(new StatusRequest(), deadline: Deadline(), cancellationToken: end)).Header.MemberId;
                if (await member.Client.LeadsAsync().WaitAsync(TimeSpan.FromSeconds(1), end))
                {
                    await member.Client.Maintenance.MoveLeaderAsync(
                        new MoveLeaderRequest { TargetID = id }, deadline: Deadline(), cancellationToken: end);
                    return;
                }
            }
            catch (Exception e) when (e is RpcException or TimeoutException or OperationCanceledException)
            {
                // Try the next member, which may be the leader.
            }
        }
    }

    /// <summary>Returns the current members for --initial-cluster, since others may have been removed.</summary>
    private async Task<string> PresentAsync(Client client)
    {
        var list = await client.Cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, deadline: Deadline());
        var present = cluster.Members.Where(member => list.Members.Any(row => row.PeerURLs.Contains(member.PeerUrl)));
        return string.Join(',', present.Select(member => $"{member.Name}={member.PeerUrl}"));
    }

    private static DateTime Deadline() => DateTime.UtcNow.AddSeconds(5);

    /// <summary>Retries a step at the other members, with the member's current entry, until it succeeds.</summary>
    private async Task UntilAsync(Member member, string what, Func<Client, Etcdserverpb.Member?, Task<bool>> stepAsync)
    {
        var last = "no request was sent";
        var others = cluster.Voters.Where(other => other != member).ToArray();
        var attempt = 0;
        var isDone = await Polling.UntilAsync(Limit, async () =>
        {
            var other = others[attempt++ % others.Length];
            try
            {
                var list = await other.Client.Cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, deadline: Deadline());
                return await stepAsync(other.Client, list.Members.SingleOrDefault(row => row.PeerURLs.Contains(member.PeerUrl)));
            }
            catch (RpcException e)
            {
                last = $"{other.Name}: {e.Status.Detail}";
                return false;
            }
        });
        if (!isDone)
        {
            throw new TimeoutException($"{member.Name} was not {what} within {Limit.TotalSeconds} s; the last response: {last}");
        }
    }
}
