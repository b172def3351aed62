using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>An event is written as before>after, with an empty side for an absent key. Semicolons separate
/// commands, newest first. The lease 7 still exists, and the lease 8 has ended.</summary>
public sealed class UndoRulesTests
{
    private static readonly ListedCommand Listed = new(5, KeyRanges.OfPrefix("f/".Bytes()));

    [Theory]
    [InlineData("f/a=1>f/a=2#5 >f/b=2#5 f/c=1>", "f/a=2#5 f/b=2#5", "~f/a=1 -f/b +f/c=1")]
    [InlineData("f/a=1>f/a=2#5", "f/a=2#9", "~f/a=1")]
    [InlineData("f/a=1>f/a=2#5", "f/a=3#9", "Conflict f/a")]
    [InlineData("f/a=1>f/a=2#5", "f/a=2@7#9", "Conflict f/a")]
    [InlineData("f/a=1>f/a=2#5", "", "Conflict f/a")]
    [InlineData(">f/a=2#5", "", "Conflict f/a")]
    [InlineData("f/a=1>", "f/a=3#9", "Conflict f/a")]
    [InlineData("f/a=1>f/a=2#5 f/a=2#5>f/a=3#6", "f/a=3#6", "~f/a=1")]
    [InlineData("f/a=1>f/a=2#5 f/a=9#6>f/a=3#7", "f/a=3#7", "Conflict f/a")]
    [InlineData("f/a=1> >f/a=3#6", "f/a=3#6", "~f/a=1")]
    [InlineData(">f/a=2#5 f/a=2#5> >f/b=1#5", "f/a=9#9 f/b=1#5", "-f/b")]
    [InlineData("f/a=2#5>f/a=3#6 ; f/a=1>f/a=2#5", "f/a=3#6", "~f/a=1")]
    [InlineData("f/a=2#5> ; >f/a=2#5", "", "")]
    [InlineData("f/a=9#6>f/a=3#7 ; f/a=1>f/a=2#5", "f/a=3#7", "Conflict f/a")]
    [InlineData(">f/e=1@7#5", "f/e=1@7#5", "Conflict")]
    [InlineData("f/e=1@7>", "", "Conflict")]
    [InlineData("f/e=1@7>f/e=2#5", "f/e=2#5", "~f/e=1@7")]
    [InlineData("f/e=1@8>f/e=2#5", "f/e=2#5", "-f/e")]
    [InlineData("f/e=1@7>f/e=2#5", "f/e=3#9", "Conflict f/e")]
    [InlineData("f/e=1>f/e=2@7#5", "f/e=2@7#5", "~f/e=1")]
    [InlineData("f/e=1>f/e=2@7#5", "", "Conflict f/e")]
    [InlineData("f/a=1> f/e=1@7>", "", "+f/a=1 +f/e=1@7")]
    [InlineData("f/a=1> f/e=1@8>", "", "+f/a=1")]
    [InlineData("f/a=1> f/e=1@8>", "f/e=3#9", "+f/a=1")]
    [InlineData("f/a=1> f/e=1@7>", "f/e=2@7#9", "+f/a=1")]
    [InlineData("f/a=1> f/e=1@7>f/e=2@7#5", "f/e=2@7#5", "+f/a=1 ~f/e=1@7")]
    [InlineData("f/a=1> >f/e=2@7#5", "f/e=2@7#5", "+f/a=1 -f/e")]
    [InlineData("f/a=1> >f/e=2@8#5", "", "+f/a=1")]
    [InlineData("f/a=1> f/l/7@7> >f/l/9@9#5", "f/l/9@9#5", "+f/a=1")]
    [InlineData("f/a=1> g=1>", "", "NeedsForce g")]
    public void An_undo_needs_the_values_that_its_commands_have_left(
        string commands, string stored, string plan) => Assert.Equal(plan, Show(() =>
    {
        List<List<Difference>> inverted =
            [.. commands.Split(';').Select(events => UndoRules.Invert(Listed, [Change(events)], false))];
        return UndoRules.Decide(new([Listed]), inverted, Rows(stored), [0, 7]);
    }));

    [Theory]
    [InlineData(4, false, "itself the undo of revision 4")]
    [InlineData(0, true, "piped to a drive's command")]
    public void A_surprising_undo_must_be_forced(long undoes, bool isFragment, string reason)
    {
        List<ChangeRecord> parts = [Change("f/a=1>") with { Undoes = undoes, IsFragment = isFragment }];

        var refusal = Assert.Throws<PlanRefusal>(() => UndoRules.Invert(Listed, parts, isForced: false));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Single(UndoRules.Invert(Listed, parts, isForced: true));
    }

    private static ChangeRecord Change(string events) =>
        new() { Events = Array.ConvertAll(Words(events), word => Event(word.Split('>'))) };

    private static WatchEvent Event(string[] states)
    {
        var before = states[0].Length == 0 ? null : Row(states[0]);
        return states[1].Length == 0
            ? new() { Type = EventType.Delete, Kv = new() { Key = before!.Key }, PrevKv = before }
            : new() { Type = EventType.Put, Kv = Row(states[1]), PrevKv = before };
    }
}
