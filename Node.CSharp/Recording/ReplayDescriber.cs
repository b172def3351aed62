using System.Globalization;
using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>Describes the replay of one member: the facts that the core reports for each step, events of the host, and problems
/// that only show in the times, such as a suspended process or a slow sync.</summary>
internal sealed class ReplayDescriber
{
    /// <summary>Number of heartbeat intervals without an input after which the process must have been suspended.</summary>
    private const int StandstillTicks = 5;

    /// <summary>Duration above which a sync is reported.</summary>
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<ulong, string> _names = [];
    private readonly Queue<(ulong Sequence, DateTimeOffset Issued)> _writes = new();
    private readonly RepeatedLines _repeated = new();
    private readonly StepWords _words;
    private readonly List<ReplayLine> _lines = [];
    private TimeSpan _tick = TimeSpan.FromMilliseconds(100);
    private DateTimeOffset? _lastInput;
    private DateTimeOffset? _leaderHeard;
    private ulong[] _silent = [];
    private ReplayedStart? _start;
    private ulong _run;
    private ReplayedStep? _last;
    private bool _wasStopRequested;
    private ulong _member;
    private ulong _term;
    private ulong _step;

    public ReplayDescriber() => _words = new StepWords(NameOf);

    /// <summary>The member's own name, or its ID if the name is unknown.</summary>
    public string Self => _member == 0 ? "?" : NameOf(_member);

    /// <summary>Describes a replay line by line.</summary>
    public IEnumerable<ReplayLine> Lines(IEnumerable<Replayed> replay)
    {
        foreach (var item in replay)
        {
            foreach (var line in LinesOf(item))
            {
                yield return line;
            }
        }

        foreach (var line in LastLines())
        {
            yield return line;
        }
    }

    /// <summary>Returns the remaining lines at the end.</summary>
    public IReadOnlyList<ReplayLine> LastLines()
    {
        _lines.Clear();
        AddStart();
        _lines.AddRange(_repeated.Take(null));
        AddEnd("the recording ends without a shutdown: the process was killed or is still running");
        return _lines;
    }

    /// <summary>Returns the lines that are due after an event. Summaries of earlier events precede the event's own
    /// lines.</summary>
    public IReadOnlyList<ReplayLine> LinesOf(Replayed item)
    {
        _lines.Clear();
        if (item is not ReplayedNote { Note.Kind: NoteKind.Members or NoteKind.Started })
        {
            AddStart();
        }

        _lines.AddRange(_repeated.Take(item.Time));
        var held = _lines.Count;
        Take(item);
        if (_lines.Count > held)
        {
            _lines.InsertRange(held, _repeated.Take(null));
        }

        return _lines;
    }

    /// <summary>Formats a duration.</summary>
    public static string Show(TimeSpan time) => time.TotalSeconds < 1
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.00} s");

    /// <summary>Returns a member's name, or its ID if the name is unknown.</summary>
    public string NameOf(ulong id) => _names.TryGetValue(id, out var name)
        ? name
        : id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Replaces member IDs in a text of the core with names.</summary>
    public string Rename(string text)
    {
        foreach (var (id, name) in _names)
        {
            // Shorter numbers may not be IDs.
            var number = id.ToString(CultureInfo.InvariantCulture);
            text = number.Length > 9 ? text.Replace(number, name, StringComparison.Ordinal) : text;
        }

        return text;
    }

    private void Take(Replayed item)
    {
        switch (item)
        {
            case ReplayedStart start:
                Begin(start);
                break;
            case ReplayedStep step:
                Step(step);
                break;
            case ReplayedNote note:
                Note(note);
                break;
            case ReplayedGap gap:
                Reset();
                AddLine(gap, "gap", $"{gap.Count} steps were not recorded: the recorder was too slow, or could not write");
                break;
            case ReplayedClockSet set:
                AddLine(set, "clock", $"the wall clock was set {Show(set.By.Duration())} {(set.By < TimeSpan.Zero ? "back" : "forward")}");
                break;
            case ReplayedFailure failure:
                AddLine(failure, "failure", $"an invariant was violated, and the node shut down: {failure.Text}; after {Describe.Input(failure.Input)}");
                break;
            case ReplayedDivergence divergence:
                _step = divergence.Number;
                AddLine(divergence, "divergence", $"step {divergence.Number} ({divergence.Place}): {divergence.Text}");
                break;
            case ReplayedDamage damage:
                Reset();
                AddLine(damage, "damage", $"{damage.Place}: {damage.Problem}; continuing with the next segment");
                break;
            default:
                throw new InvalidOperationException($"unknown item {item.GetType().Name}");
        }
    }

    private void Begin(ReplayedStart start)
    {
        Reset();
        if (_run != start.Identity.Run)
        {
            AddEnd("the recording of this run ends without a shutdown: the process was killed");
            (_run, _last, _wasStopRequested) = (start.Identity.Run, null, false);
        }

        _start = start;
        _member = start.Identity.MemberId;
        _term = start.State.Status.Term;
        if (start.Identity.TickMilliseconds > 0)
        {
            _tick = TimeSpan.FromMilliseconds(start.Identity.TickMilliseconds);
        }
    }

    /// <summary>Describes a start. The names of the members must be known, but they follow it in the recording.</summary>
    private void AddStart()
    {
        if (_start is not { } start)
        {
            return;
        }

        _start = null;
        var (identity, state) = (start.Identity, start.State.Status);
        var role = state.Role switch
        {
            Role.Leader => "leader",
            Role.Follower => state.Leader == 0 ? "follower without a leader" : $"follower of {NameOf(state.Leader)}",
            _ => "candidate",
        };
        AddLine(
            start,
            "start",
            (start.IsNewRun
                ? $"member {Named(identity.MemberId)} of cluster {identity.ClusterId:x} starts with {identity.Release}"
                : $"the recording of member {Named(identity.MemberId)} starts here, as {role} ({identity.Release})")
            + $": term {state.Term}, log {state.FirstIndex} to {state.LastIndex}, committed {state.Commit}, applied {state.Applied}");
    }

    /// <summary>Reports the end of a run without a normal shutdown, at the time of its last step.</summary>
    private void AddEnd(string text)
    {
        if (_last is { } last && !_wasStopRequested)
        {
            AddLine(last, "end", text);
        }
    }

    private string Named(ulong id) => _names.TryGetValue(id, out var name) ? $"{id:x} ({name})" : $"{id:x}";

    private void Step(ReplayedStep step)
    {
        DetectStandstill(step);
        (_step, _last) = (step.Number, step);
        var status = step.After.Status;
        _term = status.Term;
        foreach (var fact in StepExplainer.Read(step.Before, step.Input, step.After, step.Output))
        {
            AddFact(step, fact);
        }

        var before = step.Before.Status.Commit;
        if (status.Commit > before)
        {
            _repeated.Commit(Line(step, "commit", ""), before, status.Commit);
        }

        TrackEvents(step);
    }

    private void AddFact(ReplayedStep step, StepFact fact)
    {
        var (kind, text) = _words.Describe(fact);
        switch (fact)
        {
            case StepFact.QuorumChecked { Silent: var silent }:
                // Reported only when it changes; initially no member is silent.
                if (!silent.AsSpan().SequenceEqual(_silent))
                {
                    AddLine(step, kind, text);
                }

                _silent = silent;
                break;
            case StepFact.ProposalsRefused refused:
                _repeated.Add(Line(step, kind, text), refused.Count);
                break;
            case StepFact.ReadRefused or StepFact.MessageDropped:
                _repeated.Add(Line(step, kind, text), 1);
                break;
            case var _ when kind == "election" && step.Input.IsTick && _leaderHeard is { } heard:
                AddLine(step, kind, $"{text} (last heard from a leader {Show(step.Time - heard)} ago)");
                _leaderHeard = null;
                break;
            default:
                AddLine(step, kind, text);
                break;
        }
    }

    private void DetectStandstill(ReplayedStep step)
    {
        if (step.Time - _lastInput is { } still && still > _tick * StandstillTicks)
        {
            AddLine(step, "standstill", $"the process did not run for {Show(still)}: it was suspended, or had no processor time");
        }

        _lastInput = step.Time;
    }

    private void TrackEvents(ReplayedStep step)
    {
        foreach (var happened in step.Output.Events)
        {
            switch (happened)
            {
                case Event.LeaderHeard:
                case Event.RoleChanged { Role: Role.Follower, Leader: not 0 }:
                    _leaderHeard = step.Time;
                    break;
                case Event.WriteIssued { MustSync: true } write:
                    _writes.Enqueue((write.Sequence, step.Time));
                    break;
                case Event.WriteCompleted written:
                    DetectSlowSync(step, written.Sequence);
                    break;
                default:
                    break;
            }
        }
    }

    private void DetectSlowSync(ReplayedStep step, ulong sequence)
    {
        DateTimeOffset? oldest = null;
        var count = 0;
        while (_writes.TryPeek(out var write) && write.Sequence <= sequence)
        {
            _writes.Dequeue();
            oldest ??= write.Issued;
            count++;
        }

        if (step.Time - oldest is { } took && took >= SlowSync)
        {
            AddLine(step, "sync", $"syncing {(count == 1 ? "a write" : $"{count} writes")} of the log took {Show(took)}");
        }
    }

    private void Note(ReplayedNote replayed)
    {
        var note = replayed.Note;
        _wasStopRequested |= note.Kind is NoteKind.Stopping or NoteKind.Faulted;
        var text = note.Kind switch
        {
            NoteKind.Members => Learn(note),
            NoteKind.Started => Learn(note with { Numbers = [_member] }),
            NoteKind.Stopping => "shutdown requested",
            NoteKind.Faulted => $"fatal error: {note.Text}",
            NoteKind.SnapshotTaken => note.Numbers is [var index, var bytes]
                ? string.Create(CultureInfo.InvariantCulture, $"wrote a snapshot at {index}, {bytes} bytes")
                : "wrote a snapshot",
            NoteKind.DiskShort => $"the log cannot grow, rejecting client writes: {note.Text}",
            NoteKind.DiskEnough => "the log can grow again",
            NoteKind.Fenced => "this member's data differs from that of the other members, and is no longer served",
            _ => $"note {(byte)note.Kind}: {note.Text}",
        };
        if (text.Length > 0)
        {
            AddLine(replayed, "host", text);
        }
    }

    private string Learn(Note note)
    {
        var names = note.Text.Split('\n');
        for (var i = 0; i < note.Numbers.Length && i < names.Length; i++)
        {
            if (names[i].Length > 0)
            {
                _names[note.Numbers[i]] = names[i];
            }
        }

        return "";
    }

    /// <summary>Resets everything that may have changed in a gap.</summary>
    private void Reset()
    {
        _writes.Clear();
        (_lastInput, _leaderHeard, _silent) = (null, null, []);
    }

    private ReplayLine Line(Replayed item, string kind, string text) => new(item.Time, item.Place, _step, _term, kind, text);

    private void AddLine(Replayed item, string kind, string text) => _lines.Add(Line(item, kind, text));
}
