namespace Kv.ClientSimulation;

/// <summary>Checks that a client with a profile uses no unrelated cluster, and never returns to a replaced
/// one.</summary>
internal static class ClusterChoice
{
    private const string Rule = "right-cluster";

    public static void NoteResponse(SimClient client, ResponseHeader header)
    {
        if (header.ClusterId != World.UnrelatedId)
        {
            client.NewestCluster = Math.Max(client.NewestCluster, header.ClusterId);
        }
    }

    /// <summary>Checks a request that a member is about to run.</summary>
    /// <param name="known">The newest cluster that had served the client when the attempt began.</param>
    public static void CheckRequest(SimClient client, object request, Cluster cluster, ulong known)
    {
        // A client needs the other requests to find out which cluster a member belongs to.
        if (!client.HasProfile || !Api.NeedsQuorum(request))
        {
            return;
        }

        if (cluster.Id == World.UnrelatedId || (cluster.Id < known && request is not LoginRequest))
        {
            var details = $"cluster {cluster.Id:x} has run '{Describe.Request(request)}' for {client.Name}";
            client.World.Loop.Fail(Rule, details);
        }
    }

    /// <summary>Checks a response that a watch has returned.</summary>
    public static void CheckEvents(SimClient client, ResponseHeader header)
    {
        if (client.HasProfile && header.ClusterId < client.NewestCluster)
        {
            client.World.Loop.Fail(Rule, $"{client.Name} still watches cluster {header.ClusterId:x}");
        }
    }
}
