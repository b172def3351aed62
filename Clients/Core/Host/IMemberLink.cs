using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Host;

/// <summary>The transport to one member. Each method makes one attempt, and throws an
/// <see cref="AttemptException"/> if that fails.</summary>
internal interface IMemberLink : IDisposable
{
    /// <summary>The time since the last bytes arrived.</summary>
    TimeSpan Silence { get; }

    Task<T> CallAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response;

    /// <summary>Starts a stream with one watch, which ends when the attempt's token is canceled.</summary>
    IWatchCall Watch(WatchCreateRequest request, Attempt attempt);

    /// <summary>Checks that the member responds and has a leader. It needs no login.</summary>
    Task ProbeAsync(Attempt attempt);

    /// <summary>Sends the client's credentials, and returns the token.</summary>
    Task<string> LogInAsync(Attempt attempt);

    /// <summary>Gives a load balancer the chance to lead the next call to another member.</summary>
    Task DisconnectAsync();

    /// <summary>Closes the connections that are older than this. The link has no calls.</summary>
    void CloseOlderThan(TimeSpan age);
}

internal interface IWatchCall : IDisposable
{
    /// <exception cref="AttemptException">The stream has ended.</exception>
    Task<WatchResponse> ReadAsync();

    /// <summary>Does nothing unless the link is multiplexed.</summary>
    void RequestProgress();
}

/// <summary>The headers of the calls to a member.</summary>
/// <param name="Token">The login; empty for none.</param>
/// <param name="ClusterId">The only cluster that serves these calls; null for any.</param>
internal sealed record Session(string Token, ulong? ClusterId);

/// <summary>How a link sends one request.</summary>
/// <param name="NeedsLeader">Whether a member without a leader rejects the call, or ends the stream.</param>
internal readonly record struct Attempt(
    Session Session, TimeSpan Timeout, bool NeedsLeader, CancellationToken Stop)
{
    /// <summary>The name of the header for <see cref="Comment"/>.</summary>
    public const string CommentHeader = "kv-comment";

    /// <summary>The name of the header for <see cref="Link"/>.</summary>
    public const string LinkHeader = "kv-change";

    /// <summary>How a write relates to other revisions; null if it does not.</summary>
    public string? Link { get; init; }

    /// <summary>The percent-encoded comment of a write; null for none.</summary>
    public string? Comment { get; init; }

    /// <summary>The delay for <see cref="Hedging"/>; null if the request is sent once.</summary>
    public TimeSpan? ResendAfter { get; init; }

    /// <summary>Receives the details of the request; null for the core's own requests.</summary>
    public ClientObserver? Observer { get; init; }
}
