// The elements of a sequence. Steps do not depend on the results of earlier ones (revisions are relative, see Symbols), so that a
// sequence remains valid when steps are removed.
using Etcdserverpb;
using Google.Protobuf;

namespace Differential.Model;

/// <summary>One action on both servers.</summary>
internal abstract record Step
{
    /// <summary>The kind of the step, for statistics.</summary>
    public abstract string Kind { get; }
}

/// <summary>A unary call over gRPC or JSON.</summary>
/// <param name="Rpc">The call.</param>
/// <param name="Request">The request, which may contain symbols.</param>
/// <param name="Json">The style of the JSON; null for gRPC.</param>
/// <param name="Caller">The user, once there are users.</param>
internal sealed record Call(Rpc Rpc, IMessage Request, JsonStyle? Json = null, string Caller = Users.Root) : Step
{
    public override string Kind =>
        (Json is null ? Rpc.Name : $"{Rpc.Name} (JSON)") + (Caller == Users.Root ? "" : $" as {Caller}");
}

/// <summary>Creates users and roles, and enables authentication.</summary>
internal sealed record MakeUsers : Step
{
    public override string Kind => "users";
}

/// <summary>A JSON request with an invalid body.</summary>
internal sealed record RawJson(Rpc Rpc, string Body) : Step
{
    public override string Kind => "malformed JSON";
}

/// <summary>A keep-alive stream with a few requests, which the client ends.</summary>
internal sealed record KeepAlive(IReadOnlyList<long> Ids, bool IsJson) : Step
{
    public override string Kind => IsJson ? "LeaseKeepAlive (JSON)" : "LeaseKeepAlive";
}

/// <summary>A lease with the shortest time to live, from its grant to its revocation.</summary>
/// <param name="Ttl">The requested time to live in seconds.</param>
internal sealed record BriefLease(long Ttl) : Step
{
    /// <summary>An id that no other step uses.</summary>
    public const long Id = 91;

    public override string Kind => "brief lease";
}

/// <summary>Creates a watcher on a stream, and opens the stream if necessary.</summary>
internal sealed record CreateWatcher(int Stream, WatchCreateRequest Request) : Step
{
    public override string Kind => "Watch create";
}

/// <summary>Cancels a watcher, which may not exist.</summary>
internal sealed record CancelWatcher(int Stream, long Id) : Step
{
    public override string Kind => "Watch cancel";
}

/// <summary>Closes a stream with all its watchers.</summary>
internal sealed record CloseStream(int Stream) : Step
{
    public override string Kind => "Watch close";
}

/// <summary>A JSON watch from some revision up to the current one, for a range without an end.</summary>
internal sealed record JsonWatch(WatchCreateRequest Request) : Step
{
    public override string Kind => "Watch (JSON)";
}
