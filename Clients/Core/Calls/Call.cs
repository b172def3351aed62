using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Calls;

/// <summary>The caller's part of a call.</summary>
internal readonly record struct Call(CancellationToken Stop)
{
    /// <summary>The time limit of each request, if it is not the client's. May be infinite.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Receives the events of this call instead of the client's observer.</summary>
    public ClientObserver? Observer { get; init; }

    /// <summary>Whether the core makes the call for itself, so that it belongs to no trace.</summary>
    public bool IsBackground { get; init; }

    /// <summary>The user's comment for the revision of a write. The write fails if the comment would be
    /// lost.</summary>
    public string? Comment { get; init; }

    /// <summary>Replaces a <see cref="Comment"/> that is null. No user has asked for it, so it may be
    /// lost.</summary>
    public string? DefaultComment { get; init; }

    public bool HasComment => !string.IsNullOrEmpty(Comment);

    /// <summary>The command whose change a write continues; null if the write is a change of its
    /// own.</summary>
    public CommandRevisions? Command { get; init; }

    /// <summary>The revision that a write reverts; 0 if it is not an undo.</summary>
    public long Undoes { get; init; }

    public static implicit operator Call(CancellationToken stop) => new(stop);

    /// <summary>Returns the context for work that this call starts, and that outlives it.</summary>
    public Call InBackground(CancellationToken stop) =>
        new(stop) { Observer = Observer, IsBackground = true };
}

/// <summary>How a kind of request is sent.</summary>
/// <param name="IsRepeatable">Whether running the request twice is harmless.</param>
internal readonly record struct CallPolicy(bool IsRepeatable)
{
    /// <summary>The time after which another member is tried.</summary>
    public TimeSpan? AttemptLimit { get; init; }

    /// <summary>Whether a member without a leader also rejects the request of a command.</summary>
    public bool NeedsLeader { get; init; }

    /// <summary>Whether the request needs no login.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>The only member that gets the request; null for the one that the client has chosen.</summary>
    public Member? Member { get; init; }

    /// <summary>Whether a repeatable request writes, so that its caller must learn of an unknown
    /// outcome.</summary>
    public bool IsWrite { get; init; }

    /// <summary>The size of a write.</summary>
    public int Bytes { get; init; }

    /// <inheritdoc cref="Failure.Request"/>
    public object? Request { get; init; }

    public static CallPolicy Of<T>(ApiRequest<T> request)
        where T : Response =>
        new(request.Route.IsRepeatable) { Bytes = (request as IWrite)?.CountWrittenBytes() ?? 0 };
}
