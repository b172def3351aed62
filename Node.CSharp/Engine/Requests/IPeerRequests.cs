namespace Kv.Node.Engine.Requests;

/// <summary>Carries the requests of <see cref="PeerCatalog"/> to other members; the simulator replaces it.</summary>
internal interface IPeerRequests
{
    Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class;
}

/// <param name="Value">Null unless the request was answered.</param>
/// <param name="Reason">The member's error message, or that of the connection; may be empty.</param>
internal readonly record struct PeerReply<T>(PeerOutcome Outcome, T? Value = null, string Reason = "")
    where T : class
{
    /// <summary>Converts the result of a handler.</summary>
    public static PeerReply<T> Of(object? answer) => answer is null ? new(PeerOutcome.Declined) : new(PeerOutcome.Answered, (T)answer);
}

internal enum PeerOutcome
{
    /// <summary>The request was not sent, or the member does not accept this sender.</summary>
    Unreachable,

    /// <summary>The member may have handled the request, or may still do so.</summary>
    NoResponse,

    /// <summary>The member runs etcd, or its release lacks this request.</summary>
    Unsupported,

    /// <summary>The member is not the leader, or does not have what was requested. Nothing has changed.</summary>
    Declined,

    /// <summary>The member returned an error.</summary>
    Failed,

    Answered,
}
