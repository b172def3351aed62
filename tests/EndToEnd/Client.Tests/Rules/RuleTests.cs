using System.Collections.Concurrent;
using Xunit.Sdk;

namespace Kv.Client.Tests.Rules;

/// <summary>Runs every command of <see cref="CommandTable"/> against each of the seven rules.</summary>
[Trait("Tier", "extended")]
public sealed class RuleTests(RuleCluster cluster) : IClassFixture<RuleCluster>
{
    private static readonly Trial[] BothPlaces = [new(), new() { IsAmongTasks = false }];
    private static readonly Trial Refused = new() { User = RuleCluster.Reader };
    private static readonly Trial PartlyRefused = new() { User = RuleCluster.Limited };

    private readonly KvClient _admin = cluster.Admin;

    [Fact]
    public Task Rule_1_A_command_does_all_that_it_was_asked_to_do_or_fails() => ForEachRowAsync(async row =>
    {
        foreach (var trial in Undisturbed(row))
        {
            RequireEffect(row, await cluster.RunAsync(row, trial), "without a disturbance");
        }

        if (row.Effect.IsForMany)
        {
            var run = await cluster.RunAsync(row, PartlyRefused);
            Assert.False(run.Reply.Continues, "The script continues although some keys were refused.");
        }
    });

    [Fact]
    public Task Rule_2_A_failed_write_ends_the_script() => ForEachRowAsync(async row =>
    {
        await RequireRefusalAsync(Refused, continues: false, "by default");
        if (row is ScriptRow)
        {
            var tolerant = Refused with { Script = command => $"{command} -ErrorAction Continue" };
            await RequireRefusalAsync(tolerant, continues: true, "with -ErrorAction");
            var caught = Refused with { Script = text => $"try {{ {text} }} catch {{ Write-Error $_ }}" };
            await RequireRefusalAsync(caught, continues: true, "in try");
        }

        async Task RequireRefusalAsync(Trial trial, bool continues, string when)
        {
            var run = await cluster.RunAsync(row, trial);
            Assert.Matches("(?i)permission|may not", run.Reply.Error ?? $"No error was reported {when}.");
            Assert.True(
                run.Reply.Continues == continues, $"The script {(continues ? "ends" : "continues")} {when}.");
            RequireNoWrite(run, when);
        }
    });

    [Fact]
    public Task Rule_3_One_command_is_one_change() => ForEachRowAsync(async row =>
    {
        if (row.Effect.NamesOwnKeys)
        {
            return;
        }

        foreach (var trial in Undisturbed(row))
        {
            await RequireWholeUndoAsync(row, await cluster.RunAsync(row, trial));
        }

        if (row is { Effect.IsForMany: true, Streams: false })
        {
            RequireNoWrite(await cluster.RunAsync(row, PartlyRefused), "after some keys were refused");
        }
    });

    [Fact]
    public Task Rule_4_Only_a_command_that_says_so_removes_keys() => ForEachRowAsync(async row =>
    {
        List<Trial> trials = [.. Undisturbed(row)];
        if (row.Text.Contains("$file"))
        {
            trials.Add(new() { Json = """{ "a": "new", "b": null }""" });
            trials.Add(new() { Json = """{ "a": "new", "list": ["shorter"] }""" });
        }

        foreach (var trial in trials)
        {
            var run = await cluster.RunAsync(row, trial);
            var removed = run.Before.User.Keys.Except(run.After.User.Keys).ToList();
            Assert.True(
                row.Effect.Removes == removed.Count > 0,
                $"With {trial.Json}, it has removed [{string.Join(", ", removed)}]. {run.Reply.Error}");
            if (!row.Effect.Removes && !BothPlaces.Contains(trial))
            {
                Assert.Contains("-Delete", run.Reply.Error);
                RequireNoWrite(run, $"with the file {trial.Json}");
            }
        }
    });

    [Fact]
    public Task Rule_5_A_command_for_many_keys_never_selects_the_keys_of_Kv() => ForEachRowAsync(async row =>
    {
        foreach (var trial in row.Effect.NamesOwnKeys ? [] : Undisturbed(row))
        {
            var run = await cluster.RunAsync(row, trial);
            RequireSame(run.Before.Own, run.After.Own, "It has changed Kv's own keys");
        }
    });

    [Fact]
    public Task Rule_6_A_write_requires_its_compared_keys_to_be_unchanged() => ForEachRowAsync(async row =>
    {
        foreach (var name in row.Effect.Compares)
        {
            await RequireNoMixAsync(row, $"a put of {name}", at => _admin.PutAsync(at.Root + name, "other"));
            await RequireNoMixAsync(row, $"a removal of {name}", at => _admin.DeleteAsync(at.Root + name));
        }

        foreach (var trial in row.Effect.IsForMany ? BothPlaces : [])
        {
            var run = await cluster.RunAsync(row, trial with { BeforeWrite = WriteIgnoredKeysAsync });
            RequireEffect(row, run, "after a heartbeat and a new claim");
            RequireSame(run.Before.Own, run.After.Own, "It has changed a new claim");
        }

        async Task WriteIgnoredKeysAsync(Scene scene)
        {
            // The claim lies between two plain keys, and so inside a range that the command may have read.
            await _admin.LockAsync(scene.App + "/b2");
            await _admin.LockAsync(scene.App + "/list/00");
            if (!row.Effect.Compares.Contains("app/beat"))
            {
                await _admin.PutAsync(scene.App + "/beat", "old", scene.Lease);
            }
        }
    });

    [Fact]
    public Task Rule_7_Kv_does_not_guess() => ForEachRowAsync(async row =>
    {
        if (row.CanTryComment)
        {
            await RequireCommentOrRefusalAsync(await cluster.RunAsync(row, new() { HasComment = true }));
        }

        if (row is ScriptRow)
        {
            var preview = await cluster.RunAsync(row, new() { Script = command => $"{command} -WhatIf" });
            RequireNoWrite(preview, "with -WhatIf");
            var disguised = await cluster.RunAsync(row, new() { Script = InOtherSurroundings });
            RequireEffect(row, disguised, "in a function, after errors");
        }
    });

    /// <summary>The place of the folder matters only to a command for many keys.</summary>
    private static Trial[] Undisturbed(Row row) => row.Effect.IsForMany ? BothPlaces : BothPlaces[..1];

    /// <summary>Surrounds a command with earlier errors, callers and pipes, which Kv must ignore.</summary>
    private static string InOtherSurroundings(string command) => $$"""
        Get-KvKey $app/missing -ErrorAction SilentlyContinue
        Get-Item "$file.missing" -ErrorAction SilentlyContinue
        function Invoke-Step { '|' | Out-Null; {{command}} }
        1 | ForEach-Object { Invoke-Step } | Out-Null
        """;

    private static async Task ForEachRowAsync(Func<Row, Task> check)
    {
        ConcurrentQueue<string> failures = [];
        var surfaces = CommandTable.Rows.GroupBy(row => row.Surface);
        await Task.WhenAll(surfaces.Select(rows => Task.Run(() => CheckAsync(rows))));
        Assert.True(failures.IsEmpty, string.Join('\n', failures.Order(StringComparer.Ordinal)));

        async Task CheckAsync(IEnumerable<Row> rows)
        {
            foreach (var row in rows)
            {
                if (await Record.ExceptionAsync(() => check(row)) is { } problem)
                {
                    failures.Enqueue($"{row}\n    {(problem is XunitException ? problem.Message : problem)}");
                }
            }
        }
    }

    private static void RequireEffect(Row row, Run run, string when)
    {
        Assert.True(run.Reply is { Error: null, Warnings: "" }, $"It reports {when}: {run.Reply}");
        var expected = row.Effect.Apply(run.Before.User);
        Assert.True(expected is not null, $"It succeeds {when}.");
        RequireSame(expected, run.After.User, $"It leaves other keys {when}");
    }

    private static void RequireNoWrite(Run run, string when)
    {
        RequireSame(run.Before.User, run.After.User, $"It has written {when}");
        RequireSame(run.Before.Own, run.After.Own, $"It has written {when}");
    }

    private static void RequireSame(Keys expected, Keys actual, string problem)
    {
        var (missing, surplus) = (expected.Except(actual).ToList(), actual.Except(expected).ToList());
        Assert.True(
            missing.Count + surplus.Count == 0,
            $"{problem}: expected {string.Concat(missing)}, but found {string.Concat(surplus)}.");
    }

    /// <summary>The command either fails, or starts again and acts on the other client's result.</summary>
    private async Task RequireNoMixAsync(Row row, string what, Func<Scene, Task> disturb)
    {
        var run = await cluster.RunAsync(row, new() { BeforeWrite = disturb });
        if (run.Reply.Error is null)
        {
            RequireEffect(row, run, $"after {what}");
        }
        else
        {
            RequireNoWrite(run, $"although it has failed after {what}");
        }
    }

    private async Task RequireWholeUndoAsync(Row row, Run run)
    {
        Assert.Null(run.Reply.Error);
        var changes = await ChangesOfAsync(run);
        Assert.True(changes.Count == 1 || row.MayBeUnlinked, $"It is listed as {changes.Count} changes.");
        var revisions = changes[0].Changes.Select(one => one.Revision).Distinct().Count();
        Assert.True(revisions == 1 || row.Streams, $"It has taken {revisions} revisions.");

        var options = new KvChangeOptions { Force = row.Effect == Effect.Undo };
        var refusal = await Record.ExceptionAsync(() => _admin.UndoAsync(changes[0], options));
        var mayRefuse = row.MayBeUnlinked || row.Effect == Effect.RemoveExpiring;
        Assert.True(refusal is null || (refusal is KvException && mayRefuse), $"Its undo fails: {refusal}");
        var expected = refusal is null ? run.Before : run.After;
        var undone = await run.Scene.ReadAsync();
        RequireSame(expected.User, undone.User, "Its undo leaves a part of it");
        RequireSame(run.After.Own, undone.Own, "Its undo has changed Kv's own keys");
    }

    private async Task RequireCommentOrRefusalAsync(Run run)
    {
        if (run.Reply.Error is { } error)
        {
            Assert.Contains("comment", error, StringComparison.OrdinalIgnoreCase);
            RequireNoWrite(run, "although it has refused the comment");
            return;
        }

        // The changes of a folder do not include Kv's own keys, but the history of a single key does.
        var changed = run.Before.Own.Except(run.After.Own).Select(one => run.Scene.Root + one.Key);
        var records = (await ChangesOfAsync(run)).ConvertAll(change => change.Record);
        foreach (var key in changed)
        {
            records.Add((await _admin.GetHistoryAsync(key).LastAsync()).Record!);
        }

        Assert.NotEmpty(records);
        Assert.All(records, record => Assert.Equal(Scene.Comment, record.Comment));
    }

    private ValueTask<List<KvChangeSet>> ChangesOfAsync(Run run) => _admin.GetChangesAsync(run.Scene.Root)
        .TakeWhile(change => change.Record.Revision > run.Scene.Deployed).ToListAsync();
}
