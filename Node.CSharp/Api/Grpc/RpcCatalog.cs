using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Health;
using Kv.Common.Protos.Locks;
using Kv.Common.Protos.Secrets;
using Kv.Common.Protos.Security;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Changes;
using Kv.Node.Api.Cluster;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Locks;
using Kv.Node.Api.Logging;
using Kv.Node.Api.Maintenance;
using Kv.Node.Api.Secrets;
using Kv.Node.Api.Security;

namespace Kv.Node.Api.Grpc;

/// <summary>The properties of an RPC. Routing, access control, logging, auditing and the table in docs/api.md are based on
/// them.</summary>
/// <param name="Service">The full service name.</param>
/// <param name="Access">Who may call it while authentication is enabled.</param>
/// <param name="JsonPaths">Its paths in the JSON gateway, the preferred one first.</param>
internal sealed record RpcInfo(string Service, string Method, AccessRule Access, params string[] JsonPaths)
{
    /// <summary>Service and method, as in logs.</summary>
    public string Name { get; } = $"{Service}/{Method}";

    /// <summary>The path used by gRPC clients.</summary>
    public string Path => "/" + Name;

    /// <summary>True if the RPC changes nothing. The audit log then contains it only with --audit-log-reads. For a few RPCs this
    /// depends on the request (<see cref="CallLog"/>).</summary>
    public bool IsRead { get; init; }

    /// <summary>True for the RPC that issues tokens.</summary>
    public bool IsLogin { get; init; }

    /// <summary>True if a call can have a <see cref="CommentHeader"/>.</summary>
    public bool TakesComment { get; init; }

    /// <summary>The limits for requests above the ordinary size; null if the RPC refuses those.</summary>
    public LargeRequests? Large { get; init; }

    /// <summary>True if calls can be logged as slow. Locks and elections normally wait for other clients.</summary>
    public bool IsTimed { get; } = Service is not ("v3lockpb.Lock" or "v3electionpb.Election");

    /// <summary>True if a member with damaged data still serves the RPC, because it does not read that data.</summary>
    public bool IsServedByFenced { get; } = Service is "etcdserverpb.Maintenance" or "etcdserverpb.Cluster" or HealthCalls.Service;
}

/// <summary>All unary RPCs, for gRPC and the JSON gateway.</summary>
internal sealed class RpcCatalog(
    RpcGate gate,
    KvCalls kv,
    ChangeCalls changes,
    SecretCalls secrets,
    SecurityCalls security,
    AuditCalls audit,
    LargeRequests large,
    LeaseCalls lease,
    ClusterCalls cluster,
    MaintenanceCalls maintenance,
    DowngradeCalls downgrade,
    AuthCalls auth,
    LockCalls locks,
    ElectionCalls elections,
    HealthCalls health)
{
    private const string KvName = "etcdserverpb.KV";
    private const string ChangesName = "kvpb.Changes";
    private const string SecretsName = "kvpb.Secrets";
    private const string SecurityName = "kvpb.Security";
    private const string LeaseName = "etcdserverpb.Lease";
    private const string ClusterName = "etcdserverpb.Cluster";
    private const string MaintenanceName = "etcdserverpb.Maintenance";
    private const string AuthName = "etcdserverpb.Auth";
    private const string LockName = "v3lockpb.Lock";
    private const string ElectionName = "v3electionpb.Election";

    public IEnumerable<UnaryRpc> All => typeof(RpcCatalog).GetProperties().Select(rpc => rpc.GetValue(this)).OfType<UnaryRpc>();

    public UnaryRpc<RangeRequest, RangeResponse> Range { get; } = new(
        gate, new(KvName, "Range", AccessRule.Content, "/v3/kv/range") { IsRead = true }, kv.RangeAsync,
        static request => request.Serializable, KvMessages.MayBeBrief);

    public UnaryRpc<PutRequest, PutResponse> Put { get; } = new(
        gate, new(KvName, "Put", AccessRule.Content, "/v3/kv/put") { TakesComment = true }, kv.PutAsync,
        isBrief: static _ => true);

    public UnaryRpc<DeleteRangeRequest, DeleteRangeResponse> DeleteRange { get; } = new(
        gate, new(KvName, "DeleteRange", AccessRule.Content, "/v3/kv/deleterange") { TakesComment = true },
        kv.DeleteRangeAsync, isBrief: static request => request.RangeEnd.IsEmpty);

    public UnaryRpc<TxnRequest, TxnResponse> Txn { get; } = new(
        gate, new(KvName, "Txn", AccessRule.Content, "/v3/kv/txn") { TakesComment = true }, kv.TxnAsync,
        isBrief: TxnMessages.IsBrief);

    public UnaryRpc<CompactionRequest, CompactionResponse> Compact { get; } = new(
        gate, new(KvName, "Compact", AccessRule.Root, "/v3/kv/compaction"), kv.CompactAsync);

    public UnaryRpc<ApplyRequest, TxnResponse> ApplyChange { get; } = new(
        gate,
        new(ChangesName, "Apply", AccessRule.Content, "/v3/changes/apply")
        {
            TakesComment = true,
            Large = large,
        },
        changes.ApplyAsync);

    public UnaryRpc<ListRequest, ListResponse> ListChanges { get; } = new(
        gate, new(ChangesName, "List", AccessRule.Content, "/v3/changes/list") { IsRead = true },
        changes.ListAsync);

    public UnaryRpc<StoreSecretsRequest, StoreSecretsResponse> StoreSecrets { get; } = new(
        gate, new(SecretsName, "Store", AccessRule.Content, "/v3/secrets/store"), secrets.StoreAsync);

    /// <summary>Not marked as a read, so that the audit log has every call.</summary>
    public UnaryRpc<ReadSecretsRequest, ReadSecretsResponse> ReadSecrets { get; } = new(
        gate, new(SecretsName, "Read", AccessRule.Content, "/v3/secrets/read"), secrets.ReadAsync);

    public UnaryRpc<ListSecretsRequest, ListSecretsResponse> ListSecrets { get; } = new(
        gate, new(SecretsName, "List", AccessRule.Content, "/v3/secrets/list") { IsRead = true },
        secrets.ListAsync);

    public UnaryRpc<ClearSecretsRequest, ClearSecretsResponse> ClearSecrets { get; } = new(
        gate, new(SecretsName, "Clear", AccessRule.Content, "/v3/secrets/clear"), secrets.ClearAsync);

    public UnaryRpc<ReplaceDataKeyRequest, ReplaceDataKeyResponse> ReplaceDataKey { get; } = new(
        gate, new(SecretsName, "ReplaceDataKey", AccessRule.Root, "/v3/secrets/datakey/replace"),
        secrets.ReplaceDataKeyAsync);

    public UnaryRpc<SaveDataKeysRequest, SaveDataKeysResponse> SaveDataKeys { get; } = new(
        gate, new(SecretsName, "SaveDataKeys", AccessRule.Root, "/v3/secrets/datakey/save"),
        secrets.SaveDataKeysAsync);

    public UnaryRpc<ListAccessRequest, ListAccessResponse> ListAccess { get; } = new(
        gate, new(SecurityName, "ListAccess", AccessRule.Audit, "/v3/security/access") { IsRead = true },
        security.ListAccessAsync);

    public UnaryRpc<ListOwnAccessRequest, ListAccessResponse> ListOwnAccess { get; } = new(
        gate,
        new(SecurityName, "ListOwnAccess", AccessRule.User, "/v3/security/access/own") { IsRead = true },
        security.ListOwnAccessAsync);

    public UnaryRpc<SetRoleRequest, SetRoleResponse> SetRole { get; } = new(
        gate, new(SecurityName, "SetRole", AccessRule.Root, "/v3/security/role"), security.SetRoleAsync);

    public UnaryRpc<ChangeOwnPasswordRequest, ChangeOwnPasswordResponse> ChangeOwnPassword { get; } = new(
        gate, new(SecurityName, "ChangeOwnPassword", AccessRule.User, "/v3/security/password"),
        security.ChangeOwnPasswordAsync);

    public UnaryRpc<SearchAuditRequest, SearchAuditResponse> SearchAudit { get; } = new(
        gate, new(SecurityName, "SearchAudit", AccessRule.Audit, "/v3/security/audit") { IsRead = true },
        audit.SearchAsync, static request => request.RangeEnd.IsEmpty);

    public UnaryRpc<ListSettingsRequest, ListSettingsResponse> ListSettings { get; } = new(
        gate, new(SecurityName, "ListSettings", AccessRule.Audit, "/v3/security/settings") { IsRead = true },
        security.ListSettingsAsync, static _ => true);

    public UnaryRpc<LeaseGrantRequest, LeaseGrantResponse> LeaseGrant { get; } = new(
        gate, new(LeaseName, "LeaseGrant", AccessRule.User, "/v3/lease/grant"), lease.GrantAsync);

    public UnaryRpc<LeaseRevokeRequest, LeaseRevokeResponse> LeaseRevoke { get; } = new(
        gate, new(LeaseName, "LeaseRevoke", AccessRule.Content, "/v3/lease/revoke", "/v3/kv/lease/revoke"), lease.RevokeAsync);

    public UnaryRpc<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LeaseTimeToLive { get; } = new(
        gate, new(LeaseName, "LeaseTimeToLive", AccessRule.Content, "/v3/lease/timetolive", "/v3/kv/lease/timetolive") { IsRead = true }, lease.TimeToLiveAsync);

    public UnaryRpc<LeaseLeasesRequest, LeaseLeasesResponse> LeaseLeases { get; } = new(
        gate, new(LeaseName, "LeaseLeases", AccessRule.Content, "/v3/lease/leases", "/v3/kv/lease/leases") { IsRead = true }, lease.LeasesAsync);

    public UnaryRpc<MemberListRequest, MemberListResponse> MemberList { get; } = new(
        gate, new(ClusterName, "MemberList", AccessRule.User, "/v3/cluster/member/list") { IsRead = true }, cluster.MemberListAsync);

    public UnaryRpc<MemberAddRequest, MemberAddResponse> MemberAdd { get; } = new(
        gate, new(ClusterName, "MemberAdd", AccessRule.Root, "/v3/cluster/member/add"), cluster.MemberAddAsync);

    public UnaryRpc<MemberRemoveRequest, MemberRemoveResponse> MemberRemove { get; } = new(
        gate, new(ClusterName, "MemberRemove", AccessRule.Root, "/v3/cluster/member/remove"), cluster.MemberRemoveAsync);

    public UnaryRpc<MemberUpdateRequest, MemberUpdateResponse> MemberUpdate { get; } = new(
        gate, new(ClusterName, "MemberUpdate", AccessRule.Root, "/v3/cluster/member/update"), cluster.MemberUpdateAsync);

    public UnaryRpc<MemberPromoteRequest, MemberPromoteResponse> MemberPromote { get; } = new(
        gate, new(ClusterName, "MemberPromote", AccessRule.Root, "/v3/cluster/member/promote"), cluster.MemberPromoteAsync);

    public UnaryRpc<StatusRequest, StatusResponse> Status { get; } = new(
        gate, new(MaintenanceName, "Status", AccessRule.User, "/v3/maintenance/status") { IsRead = true }, maintenance.StatusAsync, static _ => true);

    public UnaryRpc<HashKVRequest, HashKVResponse> HashKv { get; } = new(
        gate, new(MaintenanceName, "HashKV", AccessRule.Root, "/v3/maintenance/hashkv") { IsRead = true }, maintenance.HashKvAsync);

    public UnaryRpc<HashRequest, HashResponse> Hash { get; } = new(
        gate, new(MaintenanceName, "Hash", AccessRule.Root, "/v3/maintenance/hash") { IsRead = true }, maintenance.HashAsync);

    public UnaryRpc<DefragmentRequest, DefragmentResponse> Defragment { get; } = new(
        gate, new(MaintenanceName, "Defragment", AccessRule.Root, "/v3/maintenance/defragment"), maintenance.DefragmentAsync);

    public UnaryRpc<AlarmRequest, AlarmResponse> Alarm { get; } = new(
        gate, new(MaintenanceName, "Alarm", AccessRule.Content, "/v3/maintenance/alarm"), maintenance.AlarmAsync);

    public UnaryRpc<DowngradeRequest, DowngradeResponse> Downgrade { get; } = new(
        gate, new(MaintenanceName, "Downgrade", AccessRule.Root, "/v3/maintenance/downgrade"), downgrade.DowngradeAsync);

    public UnaryRpc<MoveLeaderRequest, MoveLeaderResponse> MoveLeader { get; } = new(
        gate, new(MaintenanceName, "MoveLeader", AccessRule.Root, "/v3/maintenance/transfer-leadership"), maintenance.MoveLeaderAsync);

    public UnaryRpc<AuthEnableRequest, AuthEnableResponse> AuthEnable { get; } = new(
        gate, new(AuthName, "AuthEnable", AccessRule.Root, "/v3/auth/enable"), auth.EnableAsync);

    public UnaryRpc<AuthDisableRequest, AuthDisableResponse> AuthDisable { get; } = new(
        gate, new(AuthName, "AuthDisable", AccessRule.Root, "/v3/auth/disable"), auth.DisableAsync);

    public UnaryRpc<AuthStatusRequest, AuthStatusResponse> AuthStatus { get; } = new(
        gate, new(AuthName, "AuthStatus", AccessRule.Open, "/v3/auth/status") { IsRead = true }, auth.StatusAsync);

    public UnaryRpc<AuthenticateRequest, AuthenticateResponse> Authenticate { get; } = new(
        gate, new(AuthName, "Authenticate", AccessRule.Open, "/v3/auth/authenticate") { IsLogin = true },
        auth.AuthenticateAsync);

    public UnaryRpc<AuthUserAddRequest, AuthUserAddResponse> UserAdd { get; } = new(
        gate, new(AuthName, "UserAdd", AccessRule.Root, "/v3/auth/user/add"), auth.UserAddAsync);

    public UnaryRpc<AuthUserGetRequest, AuthUserGetResponse> UserGet { get; } = new(
        gate, new(AuthName, "UserGet", AccessRule.Content, "/v3/auth/user/get") { IsRead = true }, auth.UserGetAsync);

    public UnaryRpc<AuthUserListRequest, AuthUserListResponse> UserList { get; } = new(
        gate, new(AuthName, "UserList", AccessRule.Audit, "/v3/auth/user/list") { IsRead = true },
        auth.UserListAsync);

    public UnaryRpc<AuthUserDeleteRequest, AuthUserDeleteResponse> UserDelete { get; } = new(
        gate, new(AuthName, "UserDelete", AccessRule.Root, "/v3/auth/user/delete"), auth.UserDeleteAsync);

    public UnaryRpc<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse> UserChangePassword { get; } = new(
        gate, new(AuthName, "UserChangePassword", AccessRule.Root, "/v3/auth/user/changepw"), auth.UserChangePasswordAsync);

    public UnaryRpc<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> UserGrantRole { get; } = new(
        gate, new(AuthName, "UserGrantRole", AccessRule.Root, "/v3/auth/user/grant"), auth.UserGrantRoleAsync);

    public UnaryRpc<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse> UserRevokeRole { get; } = new(
        gate, new(AuthName, "UserRevokeRole", AccessRule.Root, "/v3/auth/user/revoke"), auth.UserRevokeRoleAsync);

    public UnaryRpc<AuthRoleAddRequest, AuthRoleAddResponse> RoleAdd { get; } = new(
        gate, new(AuthName, "RoleAdd", AccessRule.Root, "/v3/auth/role/add"), auth.RoleAddAsync);

    public UnaryRpc<AuthRoleGetRequest, AuthRoleGetResponse> RoleGet { get; } = new(
        gate, new(AuthName, "RoleGet", AccessRule.Content, "/v3/auth/role/get") { IsRead = true }, auth.RoleGetAsync);

    public UnaryRpc<AuthRoleListRequest, AuthRoleListResponse> RoleList { get; } = new(
        gate, new(AuthName, "RoleList", AccessRule.Audit, "/v3/auth/role/list") { IsRead = true },
        auth.RoleListAsync);

    public UnaryRpc<AuthRoleDeleteRequest, AuthRoleDeleteResponse> RoleDelete { get; } = new(
        gate, new(AuthName, "RoleDelete", AccessRule.Root, "/v3/auth/role/delete"), auth.RoleDeleteAsync);

    public UnaryRpc<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse> RoleGrantPermission { get; } = new(
        gate, new(AuthName, "RoleGrantPermission", AccessRule.Root, "/v3/auth/role/grant"), auth.RoleGrantPermissionAsync);

    public UnaryRpc<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse> RoleRevokePermission { get; } = new(
        gate, new(AuthName, "RoleRevokePermission", AccessRule.Root, "/v3/auth/role/revoke"), auth.RoleRevokePermissionAsync);

    public UnaryRpc<LockRequest, LockResponse> Lock { get; } = new(
        gate, new(LockName, "Lock", AccessRule.Content, "/v3/lock/lock"),
        OwnClientErrors.Of<LockRequest, LockResponse>(locks.LockAsync),
        isBrief: static _ => true);

    public UnaryRpc<UnlockRequest, UnlockResponse> Unlock { get; } = new(
        gate, new(LockName, "Unlock", AccessRule.Content, "/v3/lock/unlock"),
        OwnClientErrors.Of<UnlockRequest, UnlockResponse>(locks.UnlockAsync),
        isBrief: static _ => true);

    public UnaryRpc<CampaignRequest, CampaignResponse> Campaign { get; } = new(
        gate, new(ElectionName, "Campaign", AccessRule.Content, "/v3/election/campaign"), OwnClientErrors.Of<CampaignRequest, CampaignResponse>(elections.CampaignAsync));

    public UnaryRpc<ProclaimRequest, ProclaimResponse> Proclaim { get; } = new(
        gate, new(ElectionName, "Proclaim", AccessRule.Content, "/v3/election/proclaim"), OwnClientErrors.Of<ProclaimRequest, ProclaimResponse>(elections.ProclaimAsync));

    public UnaryRpc<LeaderRequest, LeaderResponse> Leader { get; } = new(
        gate, new(ElectionName, "Leader", AccessRule.Content, "/v3/election/leader") { IsRead = true }, OwnClientErrors.Of<LeaderRequest, LeaderResponse>(elections.LeaderAsync));

    public UnaryRpc<ResignRequest, ResignResponse> Resign { get; } = new(
        gate, new(ElectionName, "Resign", AccessRule.Content, "/v3/election/resign"), OwnClientErrors.Of<ResignRequest, ResignResponse>(elections.ResignAsync));

    public UnaryRpc<HealthCheckRequest, HealthCheckResponse> HealthCheck { get; } = new(
        gate, new(HealthCalls.Service, "Check", AccessRule.Open) { IsRead = true }, health.CheckAsync, static _ => true);
}
