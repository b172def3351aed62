namespace Kv.ClientSimulation;

/// <summary>An error that a member returns. The texts are those of etcd and kvnode.</summary>
internal sealed class RefusalException(RpcCode code, string message) : Exception(message)
{
    private const RpcCode ResourceExhausted = (RpcCode)8;

    public static RefusalException NoLeader => new(RpcCode.Unavailable, "etcdserver: no leader");

    public static RefusalException TimedOut => new(RpcCode.Unavailable, "etcdserver: request timed out");

    public static RefusalException InvalidToken =>
        new(RpcCode.Unauthenticated, "etcdserver: invalid auth token");

    public static RefusalException DiskFull =>
        new(ResourceExhausted, "etcdserver: this member's disk is full");

    public static RefusalException Overloaded => new(ResourceExhausted, "etcdserver: too many requests");

    public static RefusalException TooLarge =>
        new(ResourceExhausted, "etcdserver: not enough memory for the response");

    public static RefusalException Unimplemented => new(RpcCode.Unimplemented, "unknown service");

    public static RefusalException NoLease => new(RpcCode.NotFound, "etcdserver: requested lease not found");

    public static RefusalException LeaseExists =>
        new(RpcCode.FailedPrecondition, "etcdserver: lease already exists");

    public static RefusalException Compacted =>
        new(RpcCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted");

    public static RefusalException FutureRevision =>
        new(RpcCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision");

    public AttemptException At(string endpoint) => new(AttemptFault.Refused, code, endpoint, Message);
}
