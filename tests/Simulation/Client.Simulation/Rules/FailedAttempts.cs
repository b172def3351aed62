using Kv.Common.Net;

namespace Kv.ClientSimulation;

/// <summary>One example for each way in which an attempt can fail.</summary>
internal static class FailedAttempts
{
    private static readonly Dictionary<string, AttemptException> Errors = new()
    {
        ["not sent"] = new(AttemptFault.NotSent, RpcCode.Unavailable, "m", ""),
        ["no response"] = AttemptException.StreamEnded("m"),
        ["slow"] = new(AttemptFault.NoResponse, RpcCode.DeadlineExceeded, "m", "") { IsSlow = true },
        ["no ticket"] = new(AttemptFault.NoCredentials, RpcCode.Unavailable, "m", ""),
        ["bad password"] = new(AttemptFault.BadCredentials, RpcCode.InvalidArgument, "m", ""),
        ["no leader"] = RefusalException.NoLeader.At("m"),
        ["timed out"] = RefusalException.TimedOut.At("m"),
        ["old token"] = RefusalException.InvalidToken.At("m"),
        ["disk full"] = RefusalException.DiskFull.At("m"),
        ["overloaded"] = RefusalException.Overloaded.At("m"),
        ["too large"] = RefusalException.TooLarge.At("m"),
        ["no lease"] = RefusalException.NoLease.At("m"),
        ["unknown"] = Refusal(RpcCode.Unknown, "unexpected"),
        ["signed out"] = Refusal(RpcCode.Unauthenticated, "auth: the user has signed out"),
        ["learner"] = Refusal(RpcCode.Unavailable, "etcdserver: rpc not supported for learner"),
        ["other cluster"] = Refusal(RpcCode.FailedPrecondition, ExpectedCluster.Refusal(2, 1, false)),
    };

    public static IEnumerable<string> Names => Errors.Keys;

    public static AttemptOutcome Sent(string error) => new(Errors[error], WasSent: true);

    private static AttemptException Refusal(RpcCode code, string text) =>
        new(AttemptFault.Refused, code, "m", text);
}
