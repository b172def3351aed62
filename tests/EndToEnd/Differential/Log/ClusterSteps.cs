using Differential.Generate;
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using static Etcdserverpb.AlarmRequest.Types;
using Permission = Authpb.Permission;

namespace Differential.Log;

/// <summary>Requests that the other generator omits, since the responses of kvnode and etcd may differ: changes to members and
/// users, leases that expire, and calls without permission during an alarm.</summary>
internal sealed class ClusterSteps(SplitMix random)
{
    private const long FirstBriefLease = 1000;
    private const long LastBriefLease = 100_000;

    /// <summary>With more than 12 permissions, etcd stores those of a role that begin at the same key in an unpredictable order,
    /// which determines the permission that the next grant replaces.</summary>
    private const int GrantsMax = 7;

    private static readonly Rpc MemberAdd = Cluster("MemberAdd", MemberAddResponse.Parser);
    private static readonly Rpc MemberRemove = Cluster("MemberRemove", MemberRemoveResponse.Parser);
    private static readonly Rpc MemberUpdate = Cluster("MemberUpdate", MemberUpdateResponse.Parser);
    private static readonly Rpc UserAdd = Auth("UserAdd", AuthUserAddResponse.Parser);
    private static readonly Rpc UserDelete = Auth("UserDelete", AuthUserDeleteResponse.Parser);
    private static readonly Rpc UserPassword = Auth("UserChangePassword", AuthUserChangePasswordResponse.Parser);
    private static readonly Rpc UserGrant = Auth("UserGrantRole", AuthUserGrantRoleResponse.Parser);
    private static readonly Rpc UserRevoke = Auth("UserRevokeRole", AuthUserRevokeRoleResponse.Parser);
    private static readonly Rpc RoleAdd = Auth("RoleAdd", AuthRoleAddResponse.Parser);
    private static readonly Rpc RoleDelete = Auth("RoleDelete", AuthRoleDeleteResponse.Parser);
    private static readonly Rpc RoleGrant = Auth("RoleGrantPermission", AuthRoleGrantPermissionResponse.Parser);
    private static readonly Rpc RoleRevoke = Auth("RoleRevokePermission", AuthRoleRevokePermissionResponse.Parser);

    /// <summary>The start and end keys of permissions.</summary>
    private static readonly string[] Keys = ["a", "b", "d/"];
    private static readonly string[] Ends = ["", "c", "\0", "a"];

    /// <summary>The number of permissions granted to each role since they were last revoked.</summary>
    private readonly Dictionary<string, int> _grants = [];

    private long _briefLeases = FirstBriefLease;

    /// <summary>Waits until all short-lived leases have expired.</summary>
    public static Task WhenBriefLeasesEndAsync(Side side) => Eventually.Holds(
        async () => !(await ServerPicture.LeasesAsync(side)).Any(lease => lease.ID is >= FirstBriefLease and <= LastBriefLease),
        "all short-lived leases have expired");

    /// <summary>Generates the next few calls.</summary>
    /// <param name="members">The ids of the current members.</param>
    public IEnumerable<Call> Next(IReadOnlyList<ulong> members) => random.Below(10) switch
    {
        < 3 => [Member(members)],
        < 7 => User(),
        < 9 => BriefLease(),
        _ => Alarmed(),
    };

    private Call Member(IReadOnlyList<ulong> members)
    {
        // The first member receives the requests, so it must stay, and its URL is not available for others.
        var other = members.Count > 1 && random.Chance(80) ? members[^1] : 77;
        var url = $"http://127.0.0.1:{random.Pick(1, 2, 3)}";
        return random.Below(5) switch
        {
            < 2 => new Call(MemberAdd, new MemberAddRequest { PeerURLs = { url }, IsLearner = true }),
            2 => new Call(MemberUpdate, new MemberUpdateRequest { ID = other, PeerURLs = { url } }),
            _ => new Call(MemberRemove, new MemberRemoveRequest { ID = other }),
        };
    }

    private IEnumerable<Call> User()
    {
        var name = random.Pick("eve", "fay", "");
        var role = random.Pick("root", "eve", "ann", "bob", "none");
        var key = ByteString.CopyFromUtf8(random.Pick(Keys));
        var end = ByteString.CopyFromUtf8(random.Pick(Ends));
        var perm = new Permission { PermType = (Permission.Types.Type)random.Below(3), Key = key, RangeEnd = end };
        return random.Below(12) switch
        {
            0 => [new Call(UserAdd, new AuthUserAddRequest { Name = name, Password = "secret" })],
            1 => [new Call(UserAdd, new AuthUserAddRequest { Name = name, Options = new Authpb.UserAddOptions { NoPassword = true } })],
            2 => [new Call(UserDelete, new AuthUserDeleteRequest { Name = random.Pick("eve", "fay", "none") })],
            3 => [new Call(UserPassword, new AuthUserChangePasswordRequest { Name = random.Pick("eve", "fay", "none"), Password = "other" })],
            4 => [new Call(UserGrant, new AuthUserGrantRoleRequest { User = random.Pick("eve", "fay", "bob"), Role = role })],
            5 => [new Call(UserRevoke, new AuthUserRevokeRoleRequest { Name = random.Pick("eve", "fay", "bob"), Role = role })],
            6 => [new Call(RoleAdd, new AuthRoleAddRequest { Name = random.Pick("eve", "none", "") })],
            7 => [new Call(RoleDelete, new AuthRoleDeleteRequest { Role = random.Pick("eve", "none") })],
            < 11 => Grant(role, perm),
            _ => [new Call(RoleRevoke, new AuthRoleRevokePermissionRequest { Role = role, Key = key, RangeEnd = end })],
        };
    }

    private IEnumerable<Call> Grant(string role, Permission permission)
    {
        _grants[role] = _grants.GetValueOrDefault(role) + 1;
        if (_grants[role] > GrantsMax)
        {
            _grants[role] = 1;
            foreach (var (key, end) in Keys.SelectMany(_ => Ends, (key, end) => (ByteString.CopyFromUtf8(key), ByteString.CopyFromUtf8(end))))
            {
                yield return new Call(RoleRevoke, new AuthRoleRevokePermissionRequest { Role = role, Key = key, RangeEnd = end });
            }
        }

        yield return new Call(RoleGrant, new AuthRoleGrantPermissionRequest { Name = role, Perm = permission });
    }

    private IEnumerable<Call> BriefLease()
    {
        var id = _briefLeases++;
        yield return new Call(Rpc.LeaseGrant, new LeaseGrantRequest { ID = id, TTL = random.Below(2) });
        for (var i = random.Below(3); i >= 0; i--)
        {
            var key = ByteString.CopyFromUtf8($"d/{random.Below(5)}");
            yield return new Call(Rpc.Put, new PutRequest { Key = key, Lease = id });
        }
    }

    private IEnumerable<Call> Alarmed()
    {
        const ulong Member = 0x77;
        var kind = random.Pick(AlarmType.Nospace, AlarmType.Nospace, AlarmType.Corrupt);
        yield return new Call(Rpc.Alarm, new AlarmRequest { Action = AlarmAction.Activate, MemberID = Member, Alarm = kind });
        var all = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("e"), RangeEnd = ByteString.CopyFromUtf8("f") };
        var put = new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8("a") } };
        var nested = new RequestOp { RequestTxn = new TxnRequest { Success = { put } } };
        yield return new Call(Rpc.Txn, new TxnRequest { Success = { random.Pick(put, nested) } });
        yield return new Call(Rpc.DeleteRange, all, Caller: "ann");
        yield return new Call(RoleAdd, new AuthRoleAddRequest { Name = "eve" }, Caller: "bob");
        yield return new Call(Rpc.Alarm, new AlarmRequest { Action = AlarmAction.Deactivate, MemberID = Member, Alarm = kind });
        yield return new Call(Rpc.DeleteRange, all, Caller: "bob");
    }

    private static Rpc Cluster(string name, MessageParser responses) => new("Cluster", name, "", responses);

    private static Rpc Auth(string name, MessageParser responses) => new("Auth", name, "", responses);
}
