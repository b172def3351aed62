using Kv.Client.Core.Host;
using Kv.Client.Core.Logins;

namespace Kv.Client.Core.Members;

/// <summary>What a client supplies to the core.</summary>
/// <param name="Endpoints">The addresses of the members, in the order in which they are tried.</param>
/// <param name="CreateLink">Creates the transport to a member, without connecting.</param>
/// <param name="CreateException">Creates the client's own exception. Except for
/// <see cref="FailureKind.Closed"/>, that exception must implement <see cref="IFailed"/>.</param>
internal sealed record CoreOptions(
    IReadOnlyList<string> Endpoints,
    Func<Member, IMemberLink> CreateLink,
    Func<Failure, Exception> CreateException,
    IRuntime Runtime)
{
    public ClientObserver Observer { get; init; } = new();

    /// <summary>Several clients may share a tracker, so that none of them returns to a replaced
    /// cluster.</summary>
    public ClusterTracker Cluster { get; init; } = new(null);

    /// <summary>The time limit of a call, including its retries.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit of a probe or a login.</summary>
    public TimeSpan SetupTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a member may ignore a probe while calls wait.</summary>
    public TimeSpan FailoverTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Ends the message about a timeout, for example with the name of a flag.</summary>
    public string TimeoutHint { get; init; } = "";

    /// <summary>Whether the caller is a command, which has no next call to hurry to. A call then fails at
    /// once if no member is reachable, but a write waits for its outcome until its time is over.</summary>
    public bool IsCommand { get; init; }

    /// <summary>How often a command searches again after it has reached no member.</summary>
    public int Retries { get; init; }

    public TimeSpan RetryInterval { get; init; }

    /// <summary>Whether a read leaves half of its time for another member, in case the first one responds to
    /// probes but not to calls, as with a hung disk. kvctl does not, because a large read that fits etcdctl's
    /// time limit must also fit its own.</summary>
    public bool SplitsReadTime { get; init; } = true;

    /// <summary>Whether a link sends all its requests on one connection, with streams in both directions, as
    /// HTTP/2 does. Otherwise, behind a load balancer, a probe says nothing about any other
    /// request.</summary>
    public bool IsMultiplexed { get; init; } = true;

    /// <summary>Whether the endpoints follow the changes of the cluster's members.</summary>
    public bool FollowsMembers { get; init; }

    /// <summary>Whether the client has credentials with which it gets its own tokens.</summary>
    public bool LogsIn { get; init; }

    /// <summary>A token to send instead of logging in; empty for none.</summary>
    public string Token { get; init; } = "";

    /// <summary>Null if the client logs in at each member.</summary>
    public SharedLogin? SharedLogin { get; init; }

    public IdentitySource? Identity { get; init; }
}
