using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>A file is written in the notation of <see cref="Layers"/>. The folder is f/.</summary>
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
    [InlineData("f/on/for/0=1", "f/on=false", "folder", "NeedsRemoval f/on")]
    [InlineData("f/on/for/0=1", "f/on=false", "folder delete", "+f/on=false -f/on/for/0 | f/on/for/0")]
    [InlineData("f/on=false", "f/on/for=1", "folder", "NeedsRemoval f/on")]
    [InlineData("f/n/a=1", "f/n!", "folder", "NeedsRemoval f/n")]
    [InlineData("f/l/note=1", "f/l[] f/l/0=1", "folder", "NeedsRemoval f/l/note")]
    [InlineData("f/Db/Host=1", "f/Db__Host=2", "folder", "NeedsRemoval f/Db/Host")]
    [InlineData("f/Db/Host=1", "f/db:host=2", "folder delete", "-f/Db/Host +f/db:host=2 | f/Db/Host")]
    [InlineData("f/Db/Host=1", "f/db{} f/db/port=2", "folder", "+f/db/port=2 | f/Db/Host")]
    [InlineData("f/A=1 f/a=1", "f/A=2 f/a=3", "folder", "~f/A=2 ~f/a=3 | f/A f/a")]
    [InlineData("f/Db/Pw=*1", "f/Db:Pw=1", "folder delete", "Invalid f/Db/Pw")]
    [InlineData("f/Db/Pw=*1", "f/Db=1", "folder delete", "Invalid f/Db")]
    [InlineData("f/Db/Pw=*1", "f/db!", "folder delete", "Invalid f/Db/Pw")]
    [InlineData("f/l/0/Pw=*1", "f/l[] f/l/0{} f/l/0/pw=1", "folder delete", "Invalid f/l/0/Pw")]
    [InlineData("f/l/0/Pw=*1 f/l/1=*2", "f/l[] f/l/0{} f/l/0/u=1 f/l/1{}", "folder delete", "+f/l/0/u=1 |")]
    [InlineData("f/E=1@7", "f/e=1", "folder delete", "Invalid f/E")]
    [InlineData("f/w/host=1@7", "f/w=4", "folder", "+f/w=4 |")]
    public void A_sync_makes_its_file_true_and_leaves_other_kinds_of_keys_alone(
        string stored, string file, string options, string plan)
    {
        var files = Layers.FileOf(file);
        var sync = new SyncIntent(Layers.RowsOf(files))
        {
            Folder = Words(options).Contains("folder") ? "f/".Bytes() : null,
            Deletes = Words(options).Contains("delete"),
            IncludesLeased = Words(options).Contains("leased"),
            TakesOverExpiring = Words(options).Contains("takeover"),
            Files = files,
        };
        var named = SyncRules.NamedBy(sync.Rows, files, sync.Folder);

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
        var files = Layers.FileOf(file);
        var import = new ImportIntent(Layers.RowsOf(files))
        {
            KeepsExisting = option == "keep",
            TakesOverExpiring = option == "takeover",
            Files = files,
        };

        var keys = Read(stored, [], SyncRules.NamedBy(import.Rows, files, folder: null));

        Assert.Equal(plan, Show(() => SyncRules.Decide(import, keys)));
    }

    [Fact]
    public void A_sync_without_a_file_keeps_the_other_keys_of_its_folder()
    {
        var sync = new SyncIntent(Rows("f/a=2")) { Folder = "f/".Bytes() };

        var keys = Read("f/a=1 f/b=1 f/e=1@7 f/s=*1", SyncRules.FoldersOf(sync), []);

        Assert.Equal("~f/a=2 | f/a f/b", Show(() => SyncRules.Decide(sync, keys)));
    }

    [Fact]
    public void A_sync_without_a_file_does_not_hide_a_secret_with_another_spelling()
    {
        var sync = new SyncIntent(Rows("f/db/pw=2")) { Folder = "f/".Bytes(), Deletes = true };

        var keys = Read("f/Db/Pw=*1", SyncRules.FoldersOf(sync), []);

        Assert.Equal("Invalid f/Db/Pw", Show(() => SyncRules.Decide(sync, keys)));
    }

    [Theory]
    [InlineData("f/Pw=*1", "f/pw=2", "Invalid f/Pw")]
    [InlineData("f/on/for=1", "f/on=false", "NeedsRemoval f/on")]
    [InlineData("f/on=1 f/on/for=1", "f/on=false", "")]
    public void An_import_of_absent_keys_adds_none_that_contradicts_a_stored_key(
        string stored, string file, string plan)
    {
        var files = Layers.FileOf(file);
        var import = new ImportIntent(Layers.RowsOf(files)) { KeepsExisting = true, Files = files };

        var keys = Read(stored, [KeyRanges.OfPrefix("f/".Bytes())], []);

        Assert.Equal(plan, Show(() => SyncRules.Decide(import, keys)));
    }

    [Theory]
    [InlineData("f/a/b=1", "f/a=1", "gives 'f/a' one value, but the stored key 'f/a/b'")]
    [InlineData("f/a=1", "f/a/b=1", "makes 'f/a' a section")]
    [InlineData("f/A=1", "f/a=1", "'f/A' and the new key 'f/a' differ only in case")]
    [InlineData("f/a/b=1", "f/a__b=1", "'f/a/b' and the new key 'f/a__b' are one setting")]
    [InlineData("f/l/1=1", "f/l[]", "is not in the file's list 'f/l'")]
    [InlineData("f/n=1", "f/n!", "sets 'f/n' to null")]
    public void A_refusal_says_which_statement_contradicts_a_stored_key(
        string stored, string file, string reason)
    {
        var import = new ImportIntent([]) { Files = Layers.FileOf(file) };
        var keys = Read(stored, [KeyRanges.OfPrefix("f/".Bytes())], []);

        var refusal = Assert.Throws<PlanRefusal>(() => SyncRules.Decide(import, keys));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}
