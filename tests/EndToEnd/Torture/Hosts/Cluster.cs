using Harness;

namespace Torture.Hosts;

/// <summary>Members on separate hosts, and the network between them.</summary>
internal sealed class Cluster : IDisposable
{
    private Cluster()
    {
    }

    public required TestHosts Hosts { get; init; }

    public required ClusterSize Size { get; init; }

    /// <summary>The voters, followed by the learners.</summary>
    public required Member[] Members { get; init; }

    public Member[] Voters => Members[..Size.Voters];

    public Member[] Learners => Members[Size.Voters..];

    public required PacketFilter Filter { get; init; }

    /// <summary>A link with a short delay that varies.</summary>
    public required SlowLink Jittery { get; init; }

    /// <summary>A link with a round trip of 400 ms.</summary>
    public required SlowLink Slow { get; init; }

    /// <summary>Creates a cluster and starts its voters. The caller adds the learners.</summary>
    /// <param name="size">The number of members.</param>
    /// <param name="directory">The directory for their disks.</param>
    /// <param name="prepare">Called for each member before its start.</param>
    /// <param name="flags">Additional flags for all members.</param>
    public static async Task<Cluster> StartAsync(ClusterSize size, string directory, Action<Member>? prepare = null, params string[] flags)
    {
        var library = await Interposer.BuildAsync(directory);
        var hosts = await TestHosts.MakeAsync(size.Members);
        var members = new Member[size.Members];
        for (var i = 0; i < members.Length; i++)
        {
            members[i] = await Member.MakeAsync(hosts, i, size.Voters, directory, library, flags);
            prepare?.Invoke(members[i]);
        }

        var cluster = new Cluster
        {
            Hosts = hosts,
            Size = size,
            Members = members,
            Filter = new PacketFilter(hosts, directory),
            Jittery = await SlowLink.MakeAsync(hosts, directory, "jittery", delayMs: 40, jitterMs: 40),
            Slow = await SlowLink.MakeAsync(hosts, directory, "slow", delayMs: 200, jitterMs: 0),
        };
        try
        {
            Array.ForEach(cluster.Voters, member => member.Start());
            foreach (var member in cluster.Voters)
            {
                await member.Process!.WhenReadyAsync();
            }

            return cluster;
        }
        catch
        {
            // Otherwise its mounts would cause a second error during cleanup and hide the first one.
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>Waits until one of these members is the leader, and returns it.</summary>
    public static async Task<Member> LeaderAsync(Member[] members)
    {
        var leader = -1;
        await Eventually.Holds(
            async () => (leader = Array.IndexOf(await Task.WhenAll(members.Select(member => member.Client.LeadsAsync())), true)) >= 0,
            $"one of {string.Join(", ", members.Select(member => member.Name))} is the leader");
        return members[leader];
    }

    public void Dispose()
    {
        foreach (var member in Members)
        {
            member.Dispose();
        }

        Filter.Dispose();
        Slow.Dispose();
        Jittery.Dispose();
        Hosts.Dispose();
    }
}
