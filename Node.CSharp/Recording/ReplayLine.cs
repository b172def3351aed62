namespace Kv.Node.Recording;

/// <summary>A line that describes an event.</summary>
/// <param name="Time">The node's wall clock time.</param>
/// <param name="Step">The current or previous step.</param>
/// <param name="Term">The term; 0 if unknown.</param>
/// <param name="Kind">The subject in one word.</param>
/// <param name="Text">What happened, and why.</param>
internal sealed record ReplayLine(DateTimeOffset Time, RecordPlace Place, ulong Step, ulong Term, string Kind, string Text);

/// <summary>Selects lines by time and term.</summary>
internal sealed class ReplayFilter
{
    public DateTimeOffset? From { get; set; }

    public DateTimeOffset? To { get; set; }

    public ulong? Term { get; set; }

    public bool Takes(ReplayLine line) => Takes(line.Time, line.Term);

    public bool Takes(DateTimeOffset time, ulong term) =>
        !(time < From) && !(time > To) && (Term is null || Term == term);
}
