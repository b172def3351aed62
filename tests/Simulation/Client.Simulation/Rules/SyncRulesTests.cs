using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>A file is written in the notation of <see cref="Plans"/>, with name! for a null, name[] for a
/// list, and name? for a key that was not read. The folder is f/.</summary>
public sealed class SyncRulesTests
{
    private const string Record = "kv-tasks/t/record";

    [Theory]
    [InlineData("f/a=1 f/b=1 f/c=1", "f/a=1 f/b=2 f/d=2", "", "~f/b=2 +f/d=2 | f/a f/b")]
    [InlineData("f/a=1 f/c=1", "f/a=1", "folder", "| f/a f/c")]
    [InlineData("f/a=1 f/c=1 g=1", "f/a=1", "folder delete", "-f/c | f/a f/c")]
    [InlineData("f/a=1 g=1", "f/a=1 g=2", "folder delete", "~g=2 | f/a g")]
    [InlineData("f/e=1@7 f/l/7@7 f/s=*1", "f/a=1", "folder delete", "+f/a=1 |")]
    [InlineData("f/e=1@7 f/l/7@7 f/s=*1", "f/a=1", "folder delete leased", "+f/a=1 -f/e | f/e")]
    [InlineData("f/e=1@7", "f/e=1", "", "NeedsTakeover f/e")]
    [InlineData("f/e=1@7", "f/e=1", "takeover", "~f/e=1 | f/e")]
    [InlineData("f/l/7@7", "f/l/7=1", "takeover", "Invalid f/l/7")]
    [InlineData("f/s=*1", "f/s=1", "", "Refused f/s")]
    [InlineData("f/s=*1", "f/s=*2", "", "~f/s=*2 | f/s")]
    [InlineData("", $"f/a=1 {Record}=1", "", "+f/a=1 |")]
    [InlineData("f/a=1 f/b=1", "f/a=1 f/b?", "folder delete", "| f/a f/b")]
    [InlineData("f/n=1", "f/n!", "", "NeedsRemoval f/n")]
    [InlineData("f/n=1", "f/n!", "folder delete", "-f/n | f/n")]
    [InlineData("f/n=*1", "f/n!", "folder delete leased", "Invalid f/n")]
    [InlineData("f/n=1@7", "f/n!", "folder delete", "Invalid f/n")]
    [InlineData("f/n=1@7", "f/n!", "folder leased", "Invalid f/n")]
    [InlineData("f/n=1@7", "f/n!", "folder delete leased", "-f/n | f/n")]
    [InlineData("f/l/7@7", "f/l/7!", "folder delete", "|")]
    [InlineData("f/l/0=1 f/l/1=1", "f/l[] f/l/0=1", "", "NeedsRemoval f/l/1")]
    [InlineData("f/l/0=1 f/l/1=1", "f/l[] f/l/0=1 f/l/1?", "", "| f/l/0 f/l/1")]
    [InlineData("f/l/0=1 f/l/1=1@7", "f/l[] f/l/0=1", "", "| f/l/0")]
    [InlineData("f/l/0=1 f/l/1=*1", "f/l[] f/l/0=1", "", "Invalid f/l/1")]
    public void A_sync_makes_its_file_true_and_leaves_other_kinds_of_keys_alone(
        string stored, string file, string options, string plan)
    {
        var shape = new Shape(file);
        var sync = new SyncIntent(shape.Values)
        {
            Folder = Words(options).Contains("folder") ? "f/".Bytes() : null,
            Deletes = Words(options).Contains("delete"),
            IncludesLeased = Words(options).Contains("leased"),
            TakesOverExpiring = Words(options).Contains("takeover"),
            Shape = shape,
        };
        var named = SyncRules.NamedBy(sync.Rows, shape, sync.Folder);

        var keys = Read(stored, SyncRules.FoldersOf(sync), named);

        Assert.Equal(plan, Show(() => SyncRules.Decide(sync, keys)));
        Assert.DoesNotContain(named, range => keys.Folders.Any(folder => folder.Contains(range.Key)));
    }

    [Theory]
    [InlineData("f/a=1 f/c=1", "f/a=1 f/b=2", "", "~f/a=1 +f/b=2 | f/a")]
    [InlineData("f/a=1", "f/a=2 f/b=2", "keep", "+f/b=2")]
    [InlineData("f/l/0=1", "f/b=2 f/l[] f/l/0=2 f/l/1=2", "keep", "+f/b=2")]
    [InlineData("f/l/5=1@7 f/l/6=*1", "f/l[] f/l/0=2", "keep", "+f/l/0=2")]
    [InlineData("f/n=1", "f/b=2 f/n!", "keep", "+f/b=2")]
    [InlineData("f/e=1@7", "f/e=1", "", "NeedsTakeover f/e")]
    [InlineData("f/e=1@7", "f/e=1", "takeover", "~f/e=1 | f/e")]
    [InlineData("f/l/7@7", "f/l/7=1", "takeover", "Invalid f/l/7")]
    [InlineData("f/n=1", "f/n!", "", "NeedsRemoval f/n")]
    [InlineData("f/n=*1", "f/n!", "", "Invalid f/n")]
    [InlineData("f/n=1@7", "f/n!", "takeover", "Invalid f/n")]
    [InlineData("f/l/1=1", "f/l[] f/l/0=1", "", "NeedsRemoval f/l/1")]
    [InlineData("f/l/1=1@7", "f/l[] f/l/0=1", "", "+f/l/0=1 |")]
    public void An_import_writes_all_its_keys_and_removes_none(
        string stored, string file, string option, string plan)
    {
        var shape = new Shape(file);
        var import = new ImportIntent(shape.Values)
        {
            KeepsExisting = option == "keep",
            TakesOverExpiring = option == "takeover",
            Shape = shape,
        };

        var keys = Read(stored, [], SyncRules.NamedBy(import.Rows, shape, folder: null));

        Assert.Equal(plan, Show(() => SyncRules.Decide(import, keys)));
    }

    [Fact]
    public void A_sync_without_a_file_keeps_the_other_keys_of_its_folder()
    {
        var sync = new SyncIntent(Rows("f/a=2")) { Folder = "f/".Bytes() };

        var keys = Read("f/a=1 f/b=1 f/e=1@7 f/s=*1", SyncRules.FoldersOf(sync), []);

        Assert.Equal("~f/a=2 | f/a f/b", Show(() => SyncRules.Decide(sync, keys)));
    }

    [Theory]
    [InlineData("f/l/1=1", "f/l[]", "is not in the file's list 'f/l'")]
    [InlineData("f/n=1", "f/n!", "sets 'f/n' to null")]
    public void A_refusal_says_which_statement_contradicts_a_stored_key(
        string stored, string file, string reason)
    {
        var import = new ImportIntent([]) { Shape = new Shape(file) };
        var keys = Read(stored, [], SyncRules.NamedBy([], import.Shape, folder: null));

        var refusal = Assert.Throws<PlanRefusal>(() => SyncRules.Decide(import, keys));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private sealed class Shape(string file) : IFileShape
    {
        public List<KeyValue> Values { get; } =
            Rows(string.Join(' ', Words(file).Where(word => word.Contains('=', StringComparison.Ordinal))));

        public IEnumerable<RangeRequest> ReplacedRanges() =>
        [
            .. Marked("!").Select(key => new RangeRequest { Key = key.Bytes() }),
            .. Marked("[]").Select(list => KeyRanges.OfPrefix($"{list}/".Bytes())),
        ];

        public bool Replaces(string key) => Marked("!").Contains(key) || ListOf(key) is not null;

        public bool RulesOut(string key) =>
            Replaces(key) && !IsSkipped(key) && !Values.Exists(row => row.Key.Text() == key);

        public string? ListOf(string key) =>
            Marked("[]").FirstOrDefault(list => key.StartsWith($"{list}/", StringComparison.Ordinal));

        public bool IsSkipped(string key) => Marked("?").Contains(key);

        private IEnumerable<string> Marked(string mark) =>
            from word in Words(file)
            where word.EndsWith(mark, StringComparison.Ordinal)
            select word[..^mark.Length];
    }
}
