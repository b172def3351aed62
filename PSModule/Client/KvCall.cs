// The context of one request: its time limit, its cancellation, and its messages for the verbose, debug and warning streams,
// which only the pipeline thread can write.

using System;
using System.Collections.Concurrent;
using System.Threading;

namespace Kv.PowerShell.Client;

internal sealed class KvCall(TimeSpan timeout, CancellationToken stop)
{
    private ConcurrentQueue<KvNote> _notes = new();

    public TimeSpan Timeout { get; } = timeout;

    /// <summary>Canceled when the user stops the command, but not at the deadline.</summary>
    public CancellationToken Stop { get; } = stop;

    /// <summary>Returns a part of this call, with its own time limit.</summary>
    public KvCall Within(TimeSpan limit) => new(limit, Stop) { _notes = _notes };

    public void Verbose(string text) => _notes.Enqueue(new KvNote(KvNoteKind.Verbose, text));

    public void Debug(string text) => _notes.Enqueue(new KvNote(KvNoteKind.Debug, text));

    public void Warn(string text) => _notes.Enqueue(new KvNote(KvNoteKind.Warning, text));

    public bool TryTakeNote(out KvNote note) => _notes.TryDequeue(out note);
}

internal enum KvNoteKind
{
    Verbose,
    Debug,
    Warning,
}

internal readonly struct KvNote(KvNoteKind kind, string text)
{
    public KvNoteKind Kind { get; } = kind;

    public string Text { get; } = text;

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
