using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>The context of a request: its time limit, its cancellation, and its messages for the verbose,
/// debug and warning streams, which only the pipeline thread can write.</summary>
/// <param name="timeout">The time limit of each request.</param>
/// <param name="stop">Canceled when the user stops the command, but not at the deadline.</param>
/// <param name="forward">Receives the messages at once, if given.</param>
internal sealed class KvCall(TimeSpan timeout, CancellationToken stop, Action<KvNote>? forward = null)
    : ClientObserver, ILockObserver
{
    /// <summary>Nobody reads the messages of a lease until its end.</summary>
    private const int NotesMax = 1000;

    private readonly ConcurrentQueue<KvNote> _notes = new();
    private long _reportedBlocker;

    public TimeSpan Timeout => timeout;

    public CancellationToken Stop => stop;

    /// <summary>False if nobody would see the verbose and debug messages about each request.</summary>
    public bool NotesRequests { get; init; } = true;

    /// <summary>The comment for the revisions that this call writes.</summary>
    public string? Comment { get; init; }

    /// <inheritdoc cref="Call.DefaultComment"/>
    public string? DefaultComment { get; init; }

    /// <inheritdoc cref="Call.Command"/>
    public CommandRevisions? Command { get; init; }

    public static implicit operator Call(KvCall call) => new(call.Stop)
    {
        Timeout = call.Timeout,
        Observer = call,
        Comment = call.Comment,
        DefaultComment = call.DefaultComment,
        Command = call.Command,
    };

    /// <summary>Returns a part of this call, with its own time limit.</summary>
    public KvCall Within(TimeSpan limit) => new(limit, Stop, Add) { NotesRequests = NotesRequests };

    public void Verbose(string text) => Add(new(KvNoteKind.Verbose, text));

    public void Warn(string text) => Add(new(KvNoteKind.Warning, text));

    /// <summary>Shows keys on the debug stream, but no values, which may be secret.</summary>
    public void NoteRequest(string path, byte[]? body, bool isConfidential)
    {
        var text = isConfidential || path.StartsWith("/v3/auth/", StringComparison.Ordinal)
            ? "(secret)"
            : Regex.Replace(Encoding.UTF8.GetString(body ?? []), "(\"value\":\")[^\"]+", "$1***");
        Add(new(KvNoteKind.Debug, $"{path} {text}"));
    }

    public bool TryTakeNote(out KvNote note) => _notes.TryDequeue(out note);

    public override void MemberChosen(string endpoint, string? reason)
    {
        if (reason is not null)
        {
            Warn($"{reason}; now using {endpoint}.");
        }
    }

    public override void LoginRepeated(string endpoint, string reason) =>
        Verbose($"{endpoint} no longer accepts the login ({reason}); logging in again.");

    public override void SearchRepeated(string reason) =>
        Verbose($"No endpoint could be used: {reason}. Retrying.");

    public override void RenewalFailed(long lease, string reason) =>
        Verbose($"The lease {lease:x16} could not be renewed: {reason}");

    public override void RenewalRecovered(long lease) => Verbose($"The lease {lease:x16} is renewed again.");

    public override void LeaseLost(long lease, string reason) =>
        Verbose($"The lease {lease:x16} has ended: {reason}.");

    public override void WatchOpened(string endpoint, long revision) =>
        Verbose($"POST {endpoint}{HttpMember.WatchPath}: watching from revision {revision}");

    public override void WatchResuming(string endpoint, string reason, long revision) =>
        Verbose($"Watch lost {endpoint}: {reason}; resuming at revision {revision}.");

    public override void WatchWaiting(string reason) =>
        Warn($"The watch is waiting for an available endpoint: {reason}");

    public override void KeysReloading(Failure cause)
    {
        if (cause.Kind == FailureKind.Restored)
        {
            Warn("The cluster was restored or replaced, so the watch reads the keys again.");
        }
        else
        {
            Verbose($"The watch reads the keys again: {cause.Message}");
        }
    }

    public override void LockDelayed(string reason) =>
        Verbose($"The wait was interrupted; retrying: {reason}");

    public override void QueueMoved() => Verbose("The queue has moved.");

    public void ElectionBlocked(LockState queue)
    {
        var blocker = queue.Blockers[0];
        if (Interlocked.Exchange(ref _reportedBlocker, blocker.CreateRevision) != blocker.CreateRevision)
        {
            Warn(Printable.Line(queue.DescribeBlocker(blocker)));
        }
    }

    public void LockWaiting(LockWait wait, LockState? queue)
    {
        if (queue is { Blockers.Count: > 0 })
        {
            ElectionBlocked(queue);
        }
    }

    private void Add(KvNote note)
    {
        if (forward is not null)
        {
            forward(note);
        }
        else if (_notes.Count < NotesMax)
        {
            _notes.Enqueue(note);
        }
    }
}

internal enum KvNoteKind
{
    Verbose,
    Debug,
    Warning,
}

internal readonly record struct KvNote(KvNoteKind Kind, string Text)
{
    /// <summary>Writes the message to its stream.</summary>
    public void Write(Action<string> verbose, Action<string> debug, Action<string> warning)
    {
        var write = Kind switch
        {
            KvNoteKind.Verbose => verbose,
            KvNoteKind.Debug => debug,
            _ => warning,
        };
        write(Text);
    }
}
