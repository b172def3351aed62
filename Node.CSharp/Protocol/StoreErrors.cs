using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Protocol;

/// <summary>Converts a <see cref="StoreError"/> to etcd's error.</summary>
internal static class StoreErrors
{
    public static void ThrowIfAny(StoreError error)
    {
        if (error != StoreError.None)
        {
            throw ToException(error);
        }
    }

    /// <summary>Returns the reply of a command.</summary>
    /// <exception cref="EtcdException">The command failed.</exception>
    public static TReply ReplyOrThrow<TReply>(this Outcome outcome)
        where TReply : Reply
    {
        ThrowIfAny(outcome.Error);
        return (TReply)outcome.Reply;
    }

    public static EtcdException ToException(StoreError error) => error switch
    {
        StoreError.KeyNotFound => EtcdErrors.KeyNotFound,
        StoreError.Compacted => EtcdErrors.Compacted,
        StoreError.FutureRevision => EtcdErrors.FutureRevision,
        StoreError.LeaseNotFound => EtcdErrors.LeaseNotFound,
        StoreError.LeaseExists => EtcdErrors.LeaseExists,
        StoreError.MemberNotFound => EtcdErrors.MemberNotFound,
        StoreError.MemberExists => EtcdErrors.MemberExists,
        StoreError.PeerUrlsExist => EtcdErrors.PeerUrlExists,
        StoreError.MemberNotLearner => EtcdErrors.MemberNotLearner,
        StoreError.NoSpace => EtcdErrors.NoSpace,
        StoreError.Corrupt => EtcdErrors.Corrupt,
        StoreError.UserEmpty => EtcdErrors.UserEmpty,
        StoreError.PermissionDenied => EtcdErrors.PermissionDenied,
        StoreError.AuthOldRevision => EtcdErrors.AuthOldRevision,
        StoreError.UserExists => EtcdErrors.UserExists,
        StoreError.UserNotFound => EtcdErrors.UserNotFound,
        StoreError.RoleEmpty => EtcdErrors.RoleEmpty,
        StoreError.RoleExists => EtcdErrors.RoleExists,
        StoreError.RoleNotFound => EtcdErrors.RoleNotFound,
        StoreError.RoleNotGranted => EtcdErrors.RoleNotGranted,
        StoreError.PermissionNotGranted => EtcdErrors.PermissionNotGranted,
        StoreError.InvalidAuthManagement => EtcdErrors.InvalidAuthManagement,
        StoreError.RootUserMissing => EtcdErrors.RootUserNotExist,
        StoreError.RootRoleMissing => EtcdErrors.RootRoleNotExist,
        StoreError.AuthNotEnabled => EtcdErrors.AuthNotEnabled,
        StoreError.DowngradeInProcess => EtcdErrors.DowngradeInProcess,
        StoreError.NoDowngrade => EtcdErrors.NoInflightDowngrade,
        StoreError.LeaseTtlTooLarge => EtcdErrors.LeaseTtlTooLarge,
        StoreError.TooManyLearners => EtcdErrors.TooManyLearners,
        StoreError.NotEnoughStarted => EtcdErrors.MemberNotEnoughStarted,
        StoreError.Unhealthy => EtcdErrors.Unhealthy,
        StoreError.LearnerNotReady => EtcdErrors.LearnerNotReady,
        StoreError.OutcomeForgotten => ChangeErrors.OutcomeForgotten,
        StoreError.IsSecret or StoreError.SecretUnavailable => SecretErrors.OfPut(error, key: []),
        StoreError.DataKeyChanged => SecretErrors.DataKeyChanged,
        StoreError.SecretSurvives => SecretErrors.Survives(obstacle: null),
        StoreError.Malformed => new EtcdException(StatusCode.Internal, "etcdserver: malformed log entry"),
        _ => new EtcdException(StatusCode.Unknown, $"etcdserver: store error {(int)error}"),
    };
}
