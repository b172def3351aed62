using System.Globalization;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Commands;
using Kv.PowerShell.Local;
using Kv.PowerShell.Values;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

/// <summary>A backup is written as NAME=FROM-TO in seconds, and its revisions equal its seconds. The backups
/// of the cluster come first, oldest first. Those after a bar only lie next to them.</summary>
public sealed class BackupTimelineTests
{
    private const string Three = "/a=10-19 /b=22-29 /c=32-39";

    private static readonly DateTime Start = new(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData(Three, 35, "^/c$")]
    [InlineData(Three, 25, "^/b$")]
    [InlineData(Three, 10, "^/a$")]
    [InlineData("/a=10-19 /b=deleted /c=32-39", 15, "^/a$")]
    [InlineData("/a=10-19 /b=22-29 /c=broken", 25, @"^/b /c cannot be used \(no key\)")]
    [InlineData("/a=10-19 /b=22-29 /c=deleted", 25, "^/b /c cannot be used")]
    [InlineData(Three, 20, "^refused a: /a: lacks it. These .*/a has .*:10Z to .*/b has .*/c has .*9Z.$")]
    [InlineData(Three, 5, "^refused a: /a: lacks it. These periods")]
    [InlineData(Three, 45, "^refused a: /c: lacks it. These periods")]
    [InlineData("/a=broken /c=32-39", 15, @"^refused .*/a cannot be read \(no key\)")]
    [InlineData("/a=10-50 /c=32-39", 45, "^refused a: /c: .*If it has the history .*-From '/a'")]
    [InlineData("/b=22-29 /c=32-39 | /a=10-19", 15, "^refused .*If it has the history .*-From '/a'")]
    public void A_time_is_restored_from_the_backup_that_the_cluster_had_then(
        string backups, int second, string expected) =>
        Assert.Matches(expected, Search(backups, Recovery with { At = Start.AddSeconds(second) }));

    [Theory]
    [InlineData(35, "^/c$")]
    [InlineData(25, "^/b$")]
    [InlineData(15, "^/a$")]
    [InlineData(20, "^refused a: /c: lacks it. /b: lacks it. /a: lacks it. These periods")]
    public void A_revision_is_restored_from_the_backup_that_has_it(int revision, string expected) =>
        Assert.Matches(expected, Search(Three, Recovery with { Revision = revision }));

    [Theory]
    [InlineData(Three, false, "^/c$")]
    [InlineData("/a=10-19 /b=22-29 /c=deleted", false, "^refused a: /c: .* These periods")]
    [InlineData("/a=10-19 /b=22-29 /c=deleted", true, "^/b /c cannot be used")]
    [InlineData("/a=10-19 /b=deleted /c=deleted", true, "^refused")]
    public void The_latest_state_comes_from_an_earlier_backup_only_after_an_interruption(
        string backups, bool isRecovering, string expected) =>
        Assert.Matches(expected, Search(backups, Recovery, isRecovering));

    [Theory]
    [InlineData(Three, 25, "^refused .*The backup /b has this point. Use -From '/b'")]
    [InlineData(Three, null, "^/a$")]
    [InlineData("| " + Three, 25, "^refused .*-From '/b'.* With -From, also these periods.*/c has")]
    [InlineData("| " + Three, 15, "^/a$")]
    [InlineData("| " + Three, null, "^/a The backup /b ends later .*-From '/b'.*-From '/c'")]
    [InlineData("| /a=10-19 /denied=22-29", null, @"^/a It is unknown .*\(access denied\)")]
    [InlineData("| /a=10-19 /denied=22-29", 25, @"^refused .*It is unknown .*\(access denied\)")]
    public void A_given_backup_is_never_replaced_by_another(string backups, int? second, string expected) =>
        Assert.Matches(
            expected,
            Search(backups, Recovery with { From = "/a", At = Start + (second * TimeSpan.FromSeconds(1)) }));

    [Theory]
    [InlineData(Three, null)]
    [InlineData("/a=deleted /b=22-29 /c=32-39", null)]
    [InlineData("/c=32-39 | /a=10-19 /b=22-29", null)]
    [InlineData("| " + Three, "/b")]
    public void Advice_names_only_a_backup_that_has_the_time(string backups, string? from)
    {
        for (var second = 0; second < 45; second++)
        {
            var request = Recovery with { From = from, At = Start.AddSeconds(second) };
            if (Search(backups, request).Split("-From '") is [_, var advised])
            {
                Assert.Equal(advised[..2], Search(backups, request with { From = advised[..2] }));
            }
        }
    }

    [Theory]
    [InlineData("/c", null, false, "/c")]
    [InlineData("/a /b /c", null, false, "/a,/b,/c")]
    [InlineData("/a /b /c", "/a", false, "/a,/b,/c")]
    [InlineData("/a /c", "/staging", false, "/a,/c")]
    [InlineData("", "/x,y", false, "/x,,y")]
    [InlineData("/a /b /c", "/a", true, "/a,/c,/b")]
    [InlineData("/a /b /c", null, true, "/a,/b,/c")]
    public void A_restore_remembers_all_earlier_backups(
        string timeline, string? from, bool isRecovering, string expected)
    {
        var facts = With(timeline.Split(' ', StringSplitOptions.RemoveEmptyEntries), isRecovering);
        var plan = RecoveryPlan.Restore(facts.WithSource(5), Recovery with { From = from });
        var (machines, change) = plan.Steps.OfType<Step.Edit>().First();
        Assert.Equal(expected, change(machines[0], machines[0].Settings!)["earlier-backups"]);
    }

    [Theory]
    [InlineData("backup-to", "/d", "/a,/b,/c")]
    [InlineData("backup-to", "/a", "/b,/c")]
    [InlineData("backup-to", null, "/a,/b,/c")]
    [InlineData("earlier-backups", "/x", "/x")]
    [InlineData("max-txn-ops", "200", "/a,/b")]
    public void An_update_keeps_the_previous_destination(string key, string? value, string expected)
    {
        var before = new SettingsText("earlier-backups: /a,/b\nbackup-to: /c\n");
        Assert.Same(before, EarlierBackups.AfterChange(before, before));
        var after = EarlierBackups.AfterChange(before, before.With(key, value));
        Assert.Equal(expected, after["earlier-backups"]);
    }

    [Fact]
    public void A_new_machine_gets_the_earlier_backups()
    {
        string[] earlier = [@"\\files\a, b", "s3://bucket/kv?endpoint=https://minio:9000&region=x"];
        var facts = Cluster("ready new");
        var member = facts.Machines[0];
        facts.Machines[0] = member with { Settings = EarlierBackups.In(member.Settings!, earlier) };
        Assert.Equal(earlier, EarlierBackups.Of(Setup.Missing(facts).Single().Settings));
    }

    [Fact]
    public void Snapshots_are_counted_and_stand_for_the_time_after_them()
    {
        const string day = "2027-01-01T00:00:";
        string[] lines =
        [
            $"{day}01Z", $"{day}05Z", $"{day}10Z to {day}19Z, every second", $"{day}30Z",
            $"key 1f (number 1 in the key file): needed, last used at {day}30Z",
        ];
        var listing = NodeOutput.Listing("s3://b?endpoint=http://anna:secret@minio", lines, null);
        Assert.Equal(
            $"s3://b?endpoint=http://***@minio has 2 snapshots from {day}01Z to {day}05Z, and every second "
            + $"from {day}10Z to {day}19Z, and a snapshot of {day}30Z.",
            BackupListing.Describe([listing]));
        Assert.Equal(
            [1, 7, 19.9, 30],
            new[] { 0.9, 1, 7, 19.9, 20, 30, 31 }.Where(second => listing.Has(Start.AddSeconds(second))));
        Assert.Empty(NodeOutput.Listing("/a", [], "kvnode: /a contains no backup").Problem);
    }

    [Theory]
    [InlineData(Three, 25, "/b")]
    [InlineData(Three, 35, "/c")]
    [InlineData(Three, 5, "/a")]
    [InlineData("/a=10-19 /c=broken", 15, "/a")]
    public void Keys_are_read_from_the_backup_of_their_time_or_revision(
        string backups, int at, string expected)
    {
        Assert.Equal(expected, BackupListing.ToRead(Parse(backups), Start.AddSeconds(at), 0)?.Destination);
        Assert.Equal(expected, BackupListing.ToRead(Parse(backups), null, at)?.Destination);
    }

    [Fact]
    public void The_advice_for_keys_is_a_complete_command()
    {
        BackupListing[] timeline =
            [Parse("/it's=10-19")[0] with { IsEncrypted = true }, .. Parse("/c=32-39")];
        var advice = new BackupAdvice(timeline, Start.AddSeconds(15)) { Range = KeyRange.Pattern("app/*") };
        const string command = "Restore-KvKey 'app/' -Prefix -AsOf 2027-01-01T00:00:15Z -From '/it''s'";
        Assert.EndsWith($"run: {command} -BackupKeyFile KEYFILE -WhatIf", advice.ForRead());
        Assert.EndsWith(
            $"Run: {command} -Connection 'prod'",
            (advice with { HasSavedKey = true, Connection = "prod" }).ForRestore("/c"));
        Assert.StartsWith("The members can read this time from their backup", advice.ForRestore("/it's"));
        Assert.StartsWith("No readable backup has", (advice with { Time = Start.AddSeconds(25) }).ForRead());
        Assert.Null((advice with { Timeline = [] }).ForRead());
    }

    /// <summary>Returns the backup that the plan names and its warnings, or the refusal.</summary>
    private static string Search(string backups, RecoveryRequest request, bool isRecovering = false)
    {
        var own = Parse(backups.Split('|')[0]).Select(backup => backup.Destination);
        var facts = With([.. own], isRecovering);
        request = request with { NeedsSource = true };
        var reader = new Reader(Parse(backups.Replace('|', ' ')), request);
        var (data, address) = new BackupSearch(facts, request, reader).Run();
        try
        {
            var plan = RecoveryPlan.Restore(facts with { Source = new(0, data, address) }, request);
            var from = plan.Steps.OfType<Step.Restore>().Single().Flags[0]["--from=".Length..];
            Assert.Contains($"restore {from}", plan.Action, StringComparison.Ordinal);
            return string.Join(' ', [from, .. data.Warnings]);
        }
        catch (RefusalException refusal)
        {
            return "refused " + refusal.Message;
        }
    }

    private static ClusterFacts With(string[] timeline, bool isRecovering)
    {
        var (facts, current) = (Cluster("ready"), timeline.LastOrDefault());
        var machine = facts.Machines[0];
        var settings = machine.Settings!.With("backup-to", current).Recovering(isRecovering);
        facts.Machines[0] = machine with
        {
            Settings = EarlierBackups.In(settings, timeline),
            Backup = machine.Backup with { Destination = current },
        };
        return facts;
    }

    private static BackupListing[] Parse(string backups) =>
    [
        .. from word in backups.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let parts = word.Split('=', '-')
           let seconds = parts.Skip(parts.Length == 3 ? 1 : 2)
               .Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToArray()
           select new BackupListing(parts[0])
           {
               IsCurrent = backups.EndsWith(word, StringComparison.Ordinal),
               Problem = parts[1] == "broken" ? "no key" : "",
               FirstRevision = seconds is [var first, _] ? first : null,
               Periods = seconds is [var begin, var end]
                   ? [new(Start.AddSeconds(begin), Start.AddSeconds(end))]
                   : [],
           },
    ];

    private sealed class Reader(BackupListing[] backups, RecoveryRequest request) : IBackupReader
    {
        public DataFacts Read(string address)
        {
            var (backup, time) = (List(address), request.At ?? Start.AddSeconds(request.Revision));
            return backup.Periods.Any(one => !request.HasPoint || (one.From <= time && time <= one.To))
                ? new() { Revision = 5 }
                : new() { Problem = backup.Problem.Length > 0 ? backup.Problem : "lacks it" };
        }

        public BackupListing List(string address) => backups.Single(backup => backup.Destination == address);

        public (string[] Addresses, string? Problem) Neighbors(string address) =>
            backups.Any(backup => backup.Destination == "/denied")
                ? ([], "access denied")
                : ([.. backups.Select(backup => backup.Destination).Where(other => other != address)], null);
    }
}
