using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Calls;

/// <summary>The status of a member, or the reason why there is none.</summary>
internal sealed record Contact<T>(Member Member, T? Status, Exception? Error)
    where T : MemberStatus;

/// <summary>Starts a client that reports on all its endpoints, instead of connecting at its first
/// call.</summary>
internal static class FirstContact
{
    /// <summary>Gets the status of all endpoints, and again whenever a successor has redirected the
    /// client.</summary>
    /// <param name="ask">Sends the request for the status to one member.</param>
    public static async Task<Contact<T>[]> AskAllAsync<T>(
        ClusterClient client, Func<Member, Call, Task<T>> ask, Call call)
        where T : MemberStatus
    {
        while (true)
        {
            var expected = client.Cluster.Id;
            var contacts = await AskOnceAsync(client, ask, call).ConfigureAwait(false);
            if (client.Members.IsSingle && contacts[0].Status is not null)
            {
                // Other connections to a load balancer may lead to a successor.
                await client.Members.FindSuccessorAsync(call.Stop).ConfigureAwait(false);
            }

            if (client.Cluster.Id == expected)
            {
                return contacts;
            }
        }
    }

    /// <summary>Makes the client use a healthy member, and returns the status of that member. The endpoints
    /// that have not responded must show their cluster before their first use.</summary>
    /// <param name="contacts">At least one has a status, and all of those belong to one cluster.</param>
    public static async Task<T> ChooseAsync<T>(ClusterClient client, Contact<T>[] contacts, Call call)
        where T : MemberStatus
    {
        var silent = contacts.Where(contact => contact.Status is null).Select(contact => contact.Member)
            .ToList();
        foreach (var one in silent)
        {
            one.Leave();
            one.Login.RequireClusterCheck();
        }

        var (member, status, _) = contacts.Where(contact => contact.Status is not null)
            .OrderBy(contact => contact.Status!.Leader == 0 || contact.Status.IsLearner).First();
        client.Cluster.Admit(status!.Header.ClusterId, status.ReplacedClusters);
        client.Cluster.IsSurveyed = true;
        client.Members.Prefer(member);
        await ReadMembersAsync(client, silent.Select(one => one.Address), call).ConfigureAwait(false);
        return status;
    }

    /// <summary>Lets a member of a restored cluster redirect the client, without a login. The client stays as
    /// it is if that fails.</summary>
    public static async Task FollowAsync(ClusterClient client, string address, ulong? restoredId, Call call)
    {
        var member = client.Members.Endpoints.At(address);
        var policy = new CallPolicy(IsRepeatable: true) { Member = member, IsAnonymous = true };
        try
        {
            var id = (await client.SendAsync(new AuthStatusRequest(), policy, call).ConfigureAwait(false))
                .Header.ClusterId;
            // A member that ignores the id of a profile proves nothing.
            if (id == restoredId && client.Members.Endpoints.All.Contains(address)
                && client.Cluster.Observe(id))
            {
                client.Members.Prefer(member);
            }
        }
        catch (Exception problem) when (problem is IFailed)
        {
            // The next call reports the reason.
        }
    }

    /// <summary>Finds out which endpoints are URLs of members, so that the client can follow later changes
    /// of the members.</summary>
    /// <param name="silent">The endpoints that have not responded.</param>
    private static async Task ReadMembersAsync(ClusterClient client, IEnumerable<string> silent, Call call)
    {
        var (pool, cluster) = (client.Members, client.Cluster);
        if ((pool.IsSingle && !cluster.HasProfile)
            || await client.FindMembersAsync(pool.Current, call).ConfigureAwait(false) is not { } list)
        {
            return;
        }

        if (cluster.TakeChange() && pool.Endpoints.IncludesAny(list.Members))
        {
            // The members before the restore are unknown. A load balancer or a tunnel would have responded.
            pool.Endpoints.RememberMembers(silent);
        }

        client.NoteMembers(list);
    }

    /// <summary>After the first response, the other endpoints have only the failover timeout left.</summary>
    private static async Task<Contact<T>[]> AskOnceAsync<T>(
        ClusterClient client, Func<Member, Call, Task<T>> ask, Call call)
        where T : MemberStatus
    {
        using var rest = new Scope(call.Stop);
        return await Task.WhenAll(client.Members.InOrder().Select(AskAsync)).ConfigureAwait(false);

        async Task<Contact<T>> AskAsync(Member member)
        {
            try
            {
                var status = await ask(member, call with { Stop = rest.Token }).ConfigureAwait(false);
                rest.CancelAfter(client.Runtime, client.Options.FailoverTimeout);
                return new(member, status, null);
            }
            catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
            {
                var late = new Failure(FailureKind.Unavailable, RpcCode.Unavailable, "no response")
                {
                    Errors = [member.StoppedResponding()],
                    IsForOneMember = true,
                };
                return new(member, null, client.Fail(late));
            }
            catch (Exception problem) when (problem is IFailed)
            {
                return new(member, null, problem);
            }
        }
    }
}
