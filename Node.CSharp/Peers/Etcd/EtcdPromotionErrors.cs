using Grpc.Core;
using Kv.Node.Protocol;
using Microsoft.AspNetCore.Http;

namespace Kv.Node.Peers.Etcd;

/// <summary>Translates the errors of a promotion to and from etcd's peer protocol. An etcd follower recognizes only "not found",
/// "not a learner" and "not in sync". After any other response, it repeats the request until its client times out.</summary>
internal static class EtcdPromotionErrors
{
    private const string NotLearner = "membership: can only promote a learner member";

    public static (int Status, string Reason) ToResponse(EtcdException error) => error.Code switch
    {
        StatusCode.NotFound => (StatusCodes.Status404NotFound, error.Message),

        // The outcome is unknown, so this must not look like a refusal.
        StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded =>
            (StatusCodes.Status500InternalServerError, error.Message),
        _ => (StatusCodes.Status412PreconditionFailed,
            error.Message == EtcdErrors.MemberNotLearner.Message ? NotLearner : EtcdErrors.LearnerNotReady.Message),
    };

    public static EtcdException UntrustedLeader(string url, string problem) => new(
        StatusCode.FailedPrecondition,
        $"etcdserver: cannot forward the promotion to the leader at {url}, because this member rejects the "
        + $"leader's certificate ({problem}): send the request to that URL");

    /// <summary>Returns the error for the body of a response with status 412.</summary>
    public static EtcdException FromRefusal(string reason) =>
        reason == NotLearner ? EtcdErrors.MemberNotLearner
        : reason == EtcdErrors.LearnerNotReady.Message ? EtcdErrors.LearnerNotReady
        : new EtcdException(StatusCode.FailedPrecondition, "etcdserver: " + reason);
}
