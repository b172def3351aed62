using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Changes = Kv.Common.Protos.Changes;
using Secrets = Kv.Common.Protos.Secrets;
using Security = Kv.Common.Protos.Security;
using Kv.Common.Protos.Health;

namespace Kv.Client.Transport;

/// <summary>The methods of etcd's API. Unlike a generated client, they are not bound to one member.</summary>
internal static class Rpc
{
    public static Method<HealthCheckRequest, HealthCheckResponse> Check => Get(ref field, "grpc.health.v1.Health");

    public static Method<RangeRequest, RangeResponse> Range => Get(ref field, "etcdserverpb.KV");
    public static Method<PutRequest, PutResponse> Put => Get(ref field, "etcdserverpb.KV");
    public static Method<RangeRequest, RangeStreamResponse> RangeStream =>
        Get(ref field, "etcdserverpb.KV", MethodType.ServerStreaming);

    public static Method<DeleteRangeRequest, DeleteRangeResponse> DeleteRange => Get(ref field, "etcdserverpb.KV");
    public static Method<TxnRequest, TxnResponse> Txn => Get(ref field, "etcdserverpb.KV");
    public static Method<CompactionRequest, CompactionResponse> Compact => Get(ref field, "etcdserverpb.KV");

    public static Method<Changes.ApplyRequest, TxnResponse> Apply => Get(ref field, "kvpb.Changes");
    public static Method<Changes.ListRequest, Changes.ListResponse> List => Get(ref field, "kvpb.Changes");

    public static Method<Secrets.StoreSecretsRequest, Secrets.StoreSecretsResponse> StoreSecrets =>
        Get(ref field, "kvpb.Secrets", name: "Store");

    public static Method<Secrets.ReadSecretsRequest, Secrets.ReadSecretsResponse> ReadSecrets =>
        Get(ref field, "kvpb.Secrets", name: "Read");

    public static Method<Secrets.ListSecretsRequest, Secrets.ListSecretsResponse> ListSecrets =>
        Get(ref field, "kvpb.Secrets", name: "List");

    public static Method<Secrets.ClearSecretsRequest, Secrets.ClearSecretsResponse> ClearSecrets =>
        Get(ref field, "kvpb.Secrets", name: "Clear");

    public static Method<Secrets.ReplaceDataKeyRequest, Secrets.ReplaceDataKeyResponse> ReplaceDataKey =>
        Get(ref field, "kvpb.Secrets");

    public static Method<Secrets.SaveDataKeysRequest, Secrets.SaveDataKeysResponse> SaveDataKeys =>
        Get(ref field, "kvpb.Secrets");

    public static Method<Security.ListAccessRequest, Security.ListAccessResponse> ListAccess =>
        Get(ref field, "kvpb.Security");

    public static Method<Security.ListOwnAccessRequest, Security.ListAccessResponse> ListOwnAccess =>
        Get(ref field, "kvpb.Security");

    public static Method<Security.ChangeOwnPasswordRequest, Security.ChangeOwnPasswordResponse>
        ChangeOwnPassword => Get(ref field, "kvpb.Security");

    public static Method<Security.SearchAuditRequest, Security.SearchAuditResponse> SearchAudit =>
        Get(ref field, "kvpb.Security");

    public static Method<Security.ListSettingsRequest, Security.ListSettingsResponse> ListSettings =>
        Get(ref field, "kvpb.Security");

    public static Method<WatchRequest, WatchResponse> Watch => Get(ref field, "etcdserverpb.Watch", MethodType.DuplexStreaming);

    public static Method<LeaseGrantRequest, LeaseGrantResponse> LeaseGrant => Get(ref field, "etcdserverpb.Lease");
    public static Method<LeaseRevokeRequest, LeaseRevokeResponse> LeaseRevoke => Get(ref field, "etcdserverpb.Lease");
    public static Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LeaseKeepAlive => Get(ref field, "etcdserverpb.Lease", MethodType.DuplexStreaming);
    public static Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LeaseTimeToLive => Get(ref field, "etcdserverpb.Lease");
    public static Method<LeaseLeasesRequest, LeaseLeasesResponse> LeaseLeases => Get(ref field, "etcdserverpb.Lease");

    public static Method<MemberAddRequest, MemberAddResponse> MemberAdd => Get(ref field, "etcdserverpb.Cluster");
    public static Method<MemberRemoveRequest, MemberRemoveResponse> MemberRemove => Get(ref field, "etcdserverpb.Cluster");
    public static Method<MemberUpdateRequest, MemberUpdateResponse> MemberUpdate => Get(ref field, "etcdserverpb.Cluster");
    public static Method<MemberListRequest, MemberListResponse> MemberList => Get(ref field, "etcdserverpb.Cluster");
    public static Method<MemberPromoteRequest, MemberPromoteResponse> MemberPromote => Get(ref field, "etcdserverpb.Cluster");

    public static Method<AlarmRequest, AlarmResponse> Alarm => Get(ref field, "etcdserverpb.Maintenance");
    public static Method<StatusRequest, StatusResponse> Status => Get(ref field, "etcdserverpb.Maintenance");
    public static Method<DefragmentRequest, DefragmentResponse> Defragment => Get(ref field, "etcdserverpb.Maintenance");
    public static Method<HashKVRequest, HashKVResponse> HashKV => Get(ref field, "etcdserverpb.Maintenance");
    public static Method<SnapshotRequest, SnapshotResponse> Snapshot => Get(ref field, "etcdserverpb.Maintenance", MethodType.ServerStreaming);
    public static Method<MoveLeaderRequest, MoveLeaderResponse> MoveLeader => Get(ref field, "etcdserverpb.Maintenance");
    public static Method<DowngradeRequest, DowngradeResponse> Downgrade => Get(ref field, "etcdserverpb.Maintenance");

    public static Method<AuthEnableRequest, AuthEnableResponse> AuthEnable => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthDisableRequest, AuthDisableResponse> AuthDisable => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthStatusRequest, AuthStatusResponse> AuthStatus => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthenticateRequest, AuthenticateResponse> Authenticate => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserAddRequest, AuthUserAddResponse> UserAdd => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserGetRequest, AuthUserGetResponse> UserGet => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserListRequest, AuthUserListResponse> UserList => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserDeleteRequest, AuthUserDeleteResponse> UserDelete => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse> UserChangePassword => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> UserGrantRole => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse> UserRevokeRole => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleAddRequest, AuthRoleAddResponse> RoleAdd => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleGetRequest, AuthRoleGetResponse> RoleGet => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleListRequest, AuthRoleListResponse> RoleList => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleDeleteRequest, AuthRoleDeleteResponse> RoleDelete => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse> RoleGrantPermission => Get(ref field, "etcdserverpb.Auth");
    public static Method<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse> RoleRevokePermission => Get(ref field, "etcdserverpb.Auth");

    /// <summary>Creates a method at its first use, which keeps the start of kvctl short.</summary>
    private static Method<TRequest, TResponse> Get<TRequest, TResponse>(
        [NotNull] ref Method<TRequest, TResponse>? cached, string service, MethodType type = MethodType.Unary, [CallerMemberName] string name = "")
        where TRequest : IMessage, new()
        where TResponse : IMessage, new() => cached ??= new(type, service, name, Codec<TRequest>(), Codec<TResponse>());

    private static Marshaller<T> Codec<T>()
        where T : IMessage, new() => new(
        static (message, context) =>
        {
            context.SetPayloadLength(message.CalculateSize());
            message.WriteTo(context.GetBufferWriter());
            context.Complete();
        },
        static context =>
        {
            var message = new T();
            message.MergeFrom(context.PayloadAsReadOnlySequence());
            return message;
        });
}
