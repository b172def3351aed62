namespace Kv.Node.Recording;

/// <summary>Replays the recording of one member, and describes it line by line.</summary>
internal sealed class MemberReplay(RecordingReader reader)
{
    public ReplayDescriber Describer { get; } = new();

    /// <summary>The member's name, or its ID if the name is unknown.</summary>
    public string Name => Describer.Self;

    /// <summary>Number of replayed steps.</summary>
    public ulong Steps { get; private set; }

    public IEnumerable<Replayed> Replay()
    {
        foreach (var item in new Replayer().Run(reader.Read()))
        {
            Steps += item is ReplayedStep ? 1UL : 0;
            yield return item;
        }
    }

    /// <summary>Merges the lines of several members by time. The lines of each member keep their order.</summary>
    public static IEnumerable<(MemberReplay Member, ReplayLine Line)> Together(IReadOnlyList<MemberReplay> members)
    {
        var open = members.Select(member => (Member: member, Lines: member.Describer.Lines(member.Replay()).GetEnumerator())).ToList();
        try
        {
            open.RemoveAll(lines => !lines.Lines.MoveNext());
            while (open.Count > 0)
            {
                var next = open.MinBy(lines => lines.Lines.Current.Time);
                yield return (next.Member, next.Lines.Current);
                if (!next.Lines.MoveNext())
                {
                    open.Remove(next);
                }
            }
        }
        finally
        {
            open.ForEach(lines => lines.Lines.Dispose());
        }
    }
}
