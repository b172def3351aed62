using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.Common.Options;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Local;

/// <summary>Brings open connections up to date after a command has changed a cluster's id or
/// machines.</summary>
/// <param name="before">The cluster's profile on this computer before the change, or null.</param>
/// <param name="after">The cluster's profile after the change.</param>
internal sealed class OpenConnections(ClusterProfile? before, ClusterProfile after)
{
    /// <summary>Returns the stored profile of this name, or null.</summary>
    public static ClusterProfile? ProfileOf(string name)
    {
        try
        {
            return ClusterProfile.Find(name);
        }
        catch (IOException)
        {
            // The command replaces a damaged profile, or reports it.
            return null;
        }
    }

    /// <summary>A connection that does not reach the changed cluster stays as it is, and its next call
    /// reports the reason.</summary>
    public async Task UpdateAsync(KvClient client, CancellationToken stop)
    {
        var hasNewId = before?.ClusterId != after.ClusterId;
        if (hasNewId && client.Cluster.Id != after.ClusterId && FindWitness(client) is { } witness)
        {
            await FirstContact.FollowAsync(client.Core, witness, after.ClusterId, stop).ConfigureAwait(false);
        }

        if (client.Cluster.Id == after.ClusterId)
        {
            client.Endpoints.RememberMembers(before?.Endpoints ?? after.Endpoints);
            client.Core.NoteMembers(new()
            {
                Header = new() { ClusterId = client.Cluster.Id },
                Members = [.. after.Endpoints.Select(static url => new ListedMember { ClientUrls = [url] })],
            });
        }
    }

    /// <summary>Returns an endpoint that can confirm the new id, or null if the connection has nothing to do
    /// with the changed cluster.</summary>
    private string? FindWitness(KvClient client)
    {
        if (client.Core.Members.InOrder().Select(one => one.Address).FirstOrDefault(after.Endpoints.Contains)
            is { } member)
        {
            return member;
        }

        if (before is null || before.ClusterId != client.Cluster.Id)
        {
            return null;
        }

        if (!before.Endpoints.Intersect(client.Endpoints.All).Any())
        {
            return client.Current.Text;
        }

        return client.Cluster.HasProfile ? after.Endpoints[0] : null;
    }
}
