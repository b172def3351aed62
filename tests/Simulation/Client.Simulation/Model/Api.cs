using Kv.Common.Net;

namespace Kv.ClientSimulation;

/// <summary>Decides how a member responds to a request.</summary>
internal sealed class Api(World world)
{
    private long _lastLease = 0x1000;

    /// <summary>Returns false for the requests that a member serves from its own state.</summary>
    public static bool NeedsQuorum(object request) =>
        request is not (ProbeRequest or StatusRequest or ClockRequest or AuthStatusRequest
            or MemberListRequest);

    /// <summary>Returns the error for the headers of a request, other than its token.</summary>
    public RefusalException? CheckHeaders(Server server, Attempt attempt)
    {
        var cluster = server.Cluster;
        if (!world.Setup.IsEtcd && attempt.Session.ClusterId is { } named && named != cluster.Id)
        {
            var text = ExpectedCluster.Refusal(cluster.Id, named, cluster.Replaced.Contains(named));
            return new(RpcCode.FailedPrecondition, text);
        }

        return attempt.NeedsLeader && !server.HasLeader ? RefusalException.NoLeader : null;
    }

    public bool AcceptsToken(Server server, Attempt attempt) =>
        !world.Setup.HasLogins || attempt.Session.Token == server.Cluster.Token;

    /// <exception cref="RefusalException">The request has failed.</exception>
    public Response Serve(Server server, object request)
    {
        if (server.Health == Health.DiskFull && (request as IWrite)?.CountWrittenBytes() > 0)
        {
            throw RefusalException.DiskFull;
        }

        var cluster = server.Cluster;
        var transaction = new Transaction(cluster, write => world.Writes.NoteApplied(write, cluster));
        var response = (world.Tasks?.Distort(request) ?? request) switch
        {
            RangeRequest range => Limit(transaction.Range(range)),
            PutRequest put => transaction.Put(put),
            DeleteRangeRequest delete => transaction.Delete(delete),
            TxnRequest txn => transaction.Txn(txn),
            ApplyRequest change => Apply(transaction, cluster, change),
            LeaseGrantRequest grant =>
                cluster.Leases.Grant(grant.Id == 0 ? ++_lastLease : grant.Id, grant.Ttl),
            LeaseKeepAliveRequest renewal => cluster.Leases.Renew(renewal.Id),
            LeaseRevokeRequest revoke => cluster.Leases.Revoke(revoke.Id),
            StatusRequest => StatusOf(server),
            ClockRequest => world.Tasks?.ClockOf(server) ?? new ClockResponse(),
            MemberListRequest => MembersOf(cluster),
            LoginRequest => new LoginResponse(cluster.Token),
            _ => new Response(),
        };
        if (response is LeaseResponse { Ttl: > 0 } lease)
        {
            world.Holders.NoteRenewal(lease.Id, cluster);
        }

        cluster.Commit();
        if (request is TxnRequest)
        {
            world.Tasks?.Orders.Observe(cluster);
        }

        response.Header = server.Header;
        return response;
    }

    private static MemberListResponse MembersOf(Cluster cluster) => new()
    {
        Members = [.. cluster.Members.Select(member => new ListedMember { ClientUrls = [member.Address] })],
    };

    private TxnResponse Apply(Transaction transaction, Cluster cluster, ApplyRequest change)
    {
        if (world.Setup.IsEtcd)
        {
            throw RefusalException.Unimplemented;
        }

        if (change.CheckOnly)
        {
            return new();
        }

        var id = Convert.ToHexString(change.Id!);
        if (!cluster.AppliedChanges.Contains(id) && transaction.Txn(change.Txn).Succeeded)
        {
            cluster.AppliedChanges.Add(id);
        }

        return new() { Succeeded = cluster.AppliedChanges.Contains(id) };
    }

    private MemberStatus StatusOf(Server server) => new()
    {
        Leader = server.HasLeader ? 1u : 0,
        ReplacedClusters = world.Setup.IsEtcd ? [] : server.Cluster.Replaced,
    };

    private RangeResponse Limit(RangeResponse response)
    {
        var rows = response.Kvs.Count(row => World.Data.Contains(row.Key));
        return rows > world.Setup.ResponseRowsMax ? throw RefusalException.TooLarge : response;
    }
}

internal sealed class ProbeRequest;

internal sealed class LoginRequest;

internal sealed class LoginResponse(string token) : Response
{
    public string Token => token;
}
