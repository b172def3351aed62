using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

public sealed class TransferRulesTests
{
    /// <param name="renamings">Words such as a>b. A source that ends in a slash is a folder.</param>
    [Theory]
    [InlineData("a=1@7", "a>b", "", "+b=1@7")]
    [InlineData("a=1", "a>b", "move", "+b=1 -a")]
    [InlineData("a=1", "a>a", "move", "")]
    [InlineData("", "a>b", "", "KeyNotFound a")]
    [InlineData("a=1 b=2", "a>b", "", "KeyExists b")]
    [InlineData("a=1 b=2", "a>b", "replace", "~b=1")]
    [InlineData("a=1 b=2", "a>b b>a", "move", "~b=1 ~a=2")]
    [InlineData("a=1 b=2", "a>b b>c", "", "KeyExists b")]
    [InlineData("a=1 b=2", "a>c b>c", "", "Conflict a")]
    [InlineData("a=1", "a>c a>c", "", "+c=1")]
    [InlineData("a=1", "a>b a>c", "move", "+b=1 -a +c=1")]
    [InlineData("l/7@7", "l/7>b", "", "Invalid l/7")]
    [InlineData("a=1 l/7@7", "a>l/7", "replace", "Invalid l/7")]
    [InlineData("a=1 s=*1", "a>s", "replace", "Refused s")]
    [InlineData("kv-tasks/t/record=1", "kv-tasks/t/record>b", "", "+b=1")]
    [InlineData("f/a=1 f/l/7@7 f/s=*1", "f/>g/", "", "+g/a=1 +g/s=*1")]
    [InlineData("f/a=1 f/l/7@7", "f/>g/", "move", "+g/a=1 -f/a | f/a")]
    [InlineData("f/a=1 kv-tasks/t/record=1", "f/>g/ kv-tasks/t/record>b", "move",
        "+g/a=1 -f/a +b=1 -kv-tasks/t/record | f/a kv-tasks/t/record")]
    [InlineData("f/a=1 f/record=1", "f/>kv-tasks/t/", "", "+kv-tasks/t/a=1")]
    [InlineData("f/a=1 f/b=1", "f/>g/", "filter", "+g/a=1")]
    [InlineData("f/b=1", "f/>g/", "filter", "KeyNotFound f/")]
    [InlineData("f/a=1 f/x/a=2", "f/>f/x/", "move", "+f/x/x/a=2 ~f/x/a=1 -f/a | f/a f/x/a")]
    [InlineData("f/a=1 f/x/a=2", "f/>f/x/", "move split", "Conflict f/x/a")]
    [InlineData("f/a=1", "f/>f/x/", "move split", "+f/x/a=1 -f/a | f/a")]
    [InlineData("f/x/a=1 f/x/x/a=2", "f/x/>f/", "move split", "+f/a=1 ~f/x/a=2 -f/x/x/a | f/x/a f/x/x/a")]
    [InlineData("f/a=1 f/bb=2", "f/>g/", "", "+g/a=1 +g/bb=2")]
    [InlineData("f/a=1", "f/>f/", "move split", "| f/a")]
    [InlineData("f/a=1 f/e=1@7", "f/>g/", "past", "+g/a=1")]
    [InlineData("a=1", "a>a", "past replace", "~a=1")]
    public void A_transfer_loses_no_key_and_overwrites_none_by_accident(
        string stored, string renamings, string options, string plan)
    {
        var words = Words(options);
        var pairs = Words(renamings).Select(word => word.Split('>')).Select(names => new Renaming(
            names[0].Bytes(), names[1].Bytes(), IsPrefix: names[0].EndsWith('/'))
        {
            Filter = words.Contains("filter") ? key => key[^1] == 'a' : null,
        });
        var transfer = new TransferIntent([.. pairs], IsMove: words.Contains("move"))
        {
            MayReplace = words.Contains("replace"),
            MaySplit = words.Contains("split"),
            SourceRevision = words.Contains("past") ? 5 : 0,
        };

        Assert.Equal(plan, Show(Decide));

        KeyChange Decide()
        {
            var sources = Read(stored, TransferRules.FoldersOf(transfer), TransferRules.NamedBy(transfer));
            var rules = new TransferRules(transfer, sources);
            var destinations = rules.Destinations.Select(key => new RangeRequest { Key = key });
            return rules.Decide(Read(stored, [], [.. destinations]).Rows);
        }
    }
}
