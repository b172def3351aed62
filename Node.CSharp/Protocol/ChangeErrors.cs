using Grpc.Core;

namespace Kv.Node.Protocol;

/// <summary>The errors of Kv's own service for changes. An error about a limit starts with etcd's text for
/// such a limit.</summary>
internal static class ChangeErrors
{
    public static EtcdException OutcomeForgotten =>
        new(StatusCode.FailedPrecondition, "etcdserver: the outcome of the change is no longer known");

    public static EtcdException UploadStalled =>
        new(StatusCode.DeadlineExceeded, "etcdserver: the upload has stalled or is slower than 1 Mbit/s");

    public static EtcdException InvalidOperation => Invalid(
        "etcdserver: a change may have only puts and deletes without prev_kv in its success branch, "
        + "and only ranges in its failure branch");

    /// <summary>Kv's clients recognize this error by the name of the field.</summary>
    public static EtcdException TooLargeForWatchers => Invalid(
        $"{EtcdErrors.RequestTooLarge.Message}: the events of the change, with previous values, exceed "
        + "4 MiB, which stops watchers with gRPC's default limit: split the change, or set allow_large if "
        + "all watchers of its keys accept larger messages (Kv's clients can do both from 0.8.0 on)");

    public static EtcdException InvalidId => Invalid("etcdserver: the id of a change must have 16 bytes");

    public static EtcdException NegativeNumber =>
        Invalid("etcdserver: revisions, counts and limits must not be negative");

    public static EtcdException InvalidPageToken => Invalid("etcdserver: invalid page token");

    public static EtcdException InvalidComment =>
        Invalid("etcdserver: the comment is not percent-encoded UTF-8");

    public static EtcdException InvalidLink => Invalid(
        "etcdserver: the header kv-change must list continues=REVISION, undoes=REVISION or fragment");

    public static EtcdException NeedsOneRevision =>
        Invalid("etcdserver: whole_change needs the same revision in min_revision and max_revision");

    public static EtcdException CommentTooLong =>
        Invalid($"etcdserver: the comment exceeds the limit of {ChangeLimits.CommentBytesMax} bytes");

    /// <param name="reason">Which member prevents changes.</param>
    public static EtcdException NotEnabled(string reason) => new(
        StatusCode.Unimplemented,
        $"etcdserver: large changes need kvnode on every member, but {reason}");

    /// <param name="items">The plural name of what is counted.</param>
    public static EtcdException TooMany(string items, long count, long limit) => Invalid(
        $"{EtcdErrors.TooManyOperations.Message}: the change has {count} {items}, but the limit is {limit}");

    public static EtcdException TooManyFields(int limit) => Invalid(
        $"{EtcdErrors.TooManyOperations.Message}: the change exceeds the limit of {limit} fields, "
        + $"which is enough for {ChangeLimits.OperationsMax} operations");

    /// <param name="part">What is too large, as the subject of a sentence.</param>
    public static EtcdException TooLarge(string part, long bytes, long limit) => Invalid(
        $"{EtcdErrors.RequestTooLarge.Message}: {part} have {bytes} bytes, but the limit is {limit}");

    public static EtcdException ExceedsMemory(string member, long bytes, long limit) => Invalid(
        $"{EtcdErrors.RequestTooLarge.Message}: the change counts as {bytes} bytes, but the memory of member "
        + $"{member} allows only {limit}. Split the change, or give that member more memory");

    private static EtcdException Invalid(string message) => new(StatusCode.InvalidArgument, message);
}
