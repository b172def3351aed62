using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class PlanTests
{
    [Theory]
    [InlineData("new new new", "^Install a, b, c; Start a, b, c; Create a, b, c$")]
    [InlineData("ready ready ready", "^$")]
    [InlineData("ready ready stopped new", "^Install d; Start c, d$")]
    [InlineData("ready returned returned+stopped", "^Install b, c; SetAside b, c; Start b, c$")]
    [InlineData("emptied returned", "^refused a: .*Restore-KvCluster")]
    [InlineData("ready other", "^refused .*1 on a; 2 on b")]
    [InlineData("stopped other+stopped", "^refused .*different clusters")]
    [InlineData("waiting wiped wiped", "^refused b, c: .*Repair-KvCluster")]
    [InlineData("ready+newer new", "^refused b: .*the cluster runs 0.10.0")]
    [InlineData("ready new+full", "^refused b: the disk")]
    public void An_installation_changes_only_what_is_missing(string machines, string expected) =>
        Assert.Matches(expected, Outcome(() => InstallPlan.For(Cluster(machines), Setup, "pw")));

    [Fact]
    public void New_and_returning_machines_get_the_current_backup_with_its_secrets()
    {
        var facts = Cluster("returned ready new");
        var backup = facts.Machines[1].Backup with { Credentials = [7] };
        facts.Machines[1] = facts.Machines[1] with { Backup = backup };

        Assert.Equal(
            [(backup, "/mnt/kv"), (backup, "/mnt/kv")],
            InstallPlan.For(facts, Setup, "pw").Staged
                .Select(next => (next.Backup, next.Settings["backup-to"])));
    }

    [Theory]
    [InlineData("leader ready ready", "^Restart b, c, a$")]
    [InlineData("ready leader ready waiting stopped", "^Restart e, d, a, c, b$")]
    [InlineData("ready away away", "^Restart a$")]
    [InlineData("ready ready lost", "^refused c: .*would risk the quorum")]
    [InlineData("ready ready unknown", "^refused c: firewall")]
    [InlineData("ready returned", "^refused b: .*current one is on a")]
    [InlineData("ready+older+full", "^refused a: the disk for programs")]
    public void An_update_takes_failed_members_first_and_the_leader_last(string machines, string expected) =>
        Assert.Matches(expected, Outcome(() => UpdatePlan.For(Cluster(machines), Update)));

    [Theory]
    [InlineData("ready ready ready", null, "^KeepSnapshot a; Restart")]
    [InlineData("ready+full ready ready", null, "^KeepSnapshot b; Restart")]
    [InlineData("ready+full", null, "^refused a: .*no room for a snapshot")]
    [InlineData("ready+full", "kv.db", "^SaveSnapshot kv.db; Restart")]
    public void The_snapshot_of_an_update_stays_on_a_member_unless_the_user_names_a_file(
        string machines, string? file, string expected)
    {
        var request = Update with { SavesSnapshot = true, Snapshot = file };

        Assert.Matches(expected, Outcome(() => UpdatePlan.For(Cluster(machines), request)));
    }

    [Fact]
    public void Preferred_leaders_get_a_priority_and_only_the_machines_that_change_restart()
    {
        var facts = Cluster("ready ready ready ready");
        foreach (var i in new[] { 0, 2 })
        {
            var settings = facts.Machines[i].Settings!.With("leader-priority", "1");
            facts.Machines[i] = facts.Machines[i] with { Settings = settings };
        }

        string Staged(params string[] names)
        {
            var request = new UpdateRequest(Update.Programs, Setup.Changes) { Leaders = new(names) };
            return PrioritiesOf(UpdatePlan.For(facts, request));
        }

        Assert.Equal("b=1 c=", Staged("A", "b"));
        Assert.Equal("a= c=", Staged());
        Assert.Equal("", Staged("a", "c"));
    }

    [Fact]
    public void A_new_machine_has_a_priority_only_if_it_is_preferred()
    {
        var facts = Cluster("ready new new");
        var settings = facts.Machines[0].Settings!.With("leader-priority", "1");
        facts.Machines[0] = facts.Machines[0] with { Settings = settings };

        Assert.Equal("b= c=", PrioritiesOf(InstallPlan.For(facts, Setup, "pw")));
        var preferring = Setup with { Leaders = new(["a", "b"]) };
        Assert.Equal("b=1 c=", PrioritiesOf(InstallPlan.For(facts, preferring, "pw")));
        Assert.Contains(
            InstallPlan.For(facts, Setup with { Leaders = new(["b"]) }, "pw").Warnings,
            warning => warning.StartsWith("a: other programs or settings", StringComparison.Ordinal));
    }

    [Fact]
    public void A_preferred_leader_must_be_one_of_the_sessions()
    {
        const string Refusal = "refused -PreferredLeader names 'x', but the sessions are a, b.";
        var leaders = new PreferredLeaders(["a", "x"]);
        var (setup, update) = (Setup with { Leaders = leaders }, Update with { Leaders = leaders });
        Assert.Equal(Refusal, Outcome(() => InstallPlan.For(Cluster("new new"), setup, "pw")));
        Assert.Equal(Refusal, Outcome(() => UpdatePlan.For(Cluster("ready ready"), update)));
    }

    private static string PrioritiesOf(Plan plan) =>
        string.Join(' ', plan.Staged.Select(next => $"{next.Machine}={next.Settings["leader-priority"]}"));

    [Theory]
    [InlineData("older", false, false, false)]
    [InlineData("older", false, true, true)]
    [InlineData("ready", false, false, true)]
    [InlineData("newer", false, false, true)]
    [InlineData("newer", true, false, false)]
    public void Programs_are_replaced_only_by_newer_or_selected_ones(
        string machine, bool hasNodePath, bool restartsAll, bool keeps)
    {
        var request = Update with { HasNodePath = hasNodePath, RestartsAll = restartsAll };
        Assert.Equal(keeps, UpdatePlan.For(Cluster(machine), request).Staged.Single().Programs is null);
    }

    [Theory]
    [InlineData("1", "x", "^Restart")]
    [InlineData("0", "x", "^Restart")]
    [InlineData("9", "a", "^Restart")]
    [InlineData("9", "x", "^refused a: .*the profile 'prod' has 9 at https://x:2379")]
    public void Only_an_outdated_profile_is_replaced(string id, string host, string expected)
    {
        var local = new LocalFacts { ClusterId = id, Endpoints = [$"https://{host}:2379"] };
        Assert.Matches(
            expected, Outcome(() => UpdatePlan.For(Cluster("ready") with { Local = local }, Update)));
    }

    [Theory]
    [InlineData("stopped lost lost", 100L, "^PrepareBackup a; Stop a; Salvage a; Start a$")]
    [InlineData("stopped lost lost", 101L, "^PrepareBackup a; Stop a; SetAside a; Start a; Restore a$")]
    [InlineData("stopped+unmounted lost lost", null, "^Stop a; Salvage a; Start a$")]
    [InlineData("stopped ahead lost lost lost", 105L, "SetAside a; Salvage b")]
    [InlineData("deposed stopped lost lost lost", 90L, "Salvage b")]
    [InlineData("deposed lost lost", 101L, "Restore a")]
    [InlineData("returned stopped lost lost", 90L, "Salvage b")]
    [InlineData("emptied+interrupted", 90L, "Restore a$")]
    [InlineData("stopped+interrupted emptied+interrupted lost", 90L, "Salvage a")]
    [InlineData("waiting wiped lost", 90L, "^Install b; Stop a, b$")]
    [InlineData("ready ready stopped", 90L, "^Start c$")]
    [InlineData("waiting away away", 90L, "^refused b: .*still running")]
    [InlineData("unknown lost lost", 90L, "^refused a: firewall")]
    [InlineData("stopped stopped lost", 90L, "^refused a, b: a majority")]
    [InlineData("stopped damaged lost lost lost", 90L, "^refused b: .*bad checksum.*-Force")]
    [InlineData("waiting+full lost lost", 90L, "^refused a: the data does not fit")]
    public void A_repair_takes_the_newest_source(string machines, long? backup, string expected) =>
        Assert.Matches(
            expected, Outcome(() => RecoveryPlan.Repair(Cluster(machines).WithSource(backup), Recovery)));

    [Fact]
    public void A_repair_does_not_claim_to_replace_the_cluster_of_a_foreign_backup()
    {
        var facts = Cluster("stopped lost lost").WithSource(130);
        facts = facts with { Source = new(0, facts.Source!.Data with { ClusterId = "f00" }) };
        var (machines, change) = RecoveryPlan.Repair(facts, Recovery).Steps.OfType<Step.Edit>().First();
        Assert.Equal(["0", "1"], change(machines[0], new("")).ReplacedClusters);
    }

    [Fact]
    public void A_repair_shows_what_each_source_would_lose() => Assert.Equal(
        [
            "a: it has revision 100, and lacks 30 later revisions.",
            "/mnt/kv: it has revision 130, and lacks no known write. This is the most recent data.",
        ],
        RecoveryPlan.Repair(Cluster("waiting lost lost").WithSource(130), Recovery).Notes[..2]);

    [Theory]
    [InlineData("ready ready", 5L, "^PrepareBackup a; Stop a, b; SetAside a, b; Start a, b; Restore a$")]
    [InlineData("unmounted", 5L, "^Stop a; SetAside a; Start a; Restore a$")]
    [InlineData("unmounted ready", 5L, "^PrepareBackup b;")]
    [InlineData("returned emptied", 5L, "Restore b$")]
    [InlineData("new", 5L, "^Install a$")]
    [InlineData("ready", null, "^refused a: gone")]
    [InlineData("ready full", 5L, "^refused b: the data does not fit")]
    [InlineData("ready away", 5L, "^refused b: .*still running")]
    public void A_restore_needs_its_source_and_space_but_no_working_backup(
        string machines, long? revision, string expected)
    {
        var request = Recovery with { Snapshot = "kv.db" };
        Assert.Matches(
            expected, Outcome(() => RecoveryPlan.Restore(Cluster(machines).WithSource(revision), request)));
    }

    [Fact]
    public void A_restore_exceeds_an_earlier_one_that_no_machine_remembers()
    {
        var facts = Cluster("damaged").WithSource(5);
        Assert.Equal(60_000_000, BumpOf(facts with { Time = facts.Time.AddMinutes(1) }) - BumpOf(facts));
    }

    [Fact]
    public void Quick_restores_do_not_get_ahead_of_the_clock()
    {
        var facts = Cluster("ready").WithSource(5);
        var first = 5 + BumpOf(facts);
        facts.Machines[0] = facts.Machines[0] with { Data = new() { Revision = first } };
        Assert.Equal(first + 10_000_000, 5 + BumpOf(facts with { Time = facts.Time.AddSeconds(10) }));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("/mnt/typed", true)]
    public void Only_a_given_destination_must_work(string? destination, bool isRequired)
    {
        var plan = RecoveryPlan.Restore(
            Cluster("ready").WithSource(5), Recovery with { BackupTo = destination });
        Assert.Equal(isRequired, plan.Steps.OfType<Step.PrepareBackup>().Single().IsRequired);
    }

    [Theory]
    [InlineData("ready returned", true)]
    [InlineData("ready returned+stopped", false)]
    public void Stopping_a_revived_cluster_needs_a_confirmation(string machines, bool asks) =>
        Assert.Equal(asks, InstallPlan.For(Cluster(machines), Setup, "pw").Question is not null);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1000, 1095)]
    public void A_given_bump_counts_from_the_highest_revision(long given, long expected) =>
        Assert.Equal(expected, BumpOf(Cluster("ready").WithSource(5), given));

    [Theory]
    [InlineData("/mnt/share/", "/mnt/share/kv-20270101-000000")]
    [InlineData("/mnt/share/a", "/mnt/share/a-20270101-000000")]
    [InlineData(@"\\files\share", @"\\files\share/kv-20270101-000000")]
    public void The_new_backup_stays_on_the_share(string old, string next)
    {
        var facts = Cluster("new");
        facts.Machines[0] = facts.Machines[0] with { MountPoints = ["/", "/mnt/share"] };
        Assert.Equal(next, (Recovery with { From = old }).NewBackup(facts).Destination);
    }

    [Theory]
    [InlineData("ready ready ready", "^RemoveMember c; SetAside c; DeleteSettings and key$")]
    [InlineData("keyless keyless ready", "DeleteSettings only$")]
    [InlineData("ready ready lost", "^RemoveMember c$")]
    [InlineData("ready ready returned", "^SetAside c;")]
    [InlineData("ready lost ready", "^refused b: .*would cost the quorum")]
    [InlineData("ready ready other", "^refused c: .*different cluster")]
    [InlineData("ready ready", "^refused c: .*no such member")]
    public void A_removal_keeps_the_quorum_and_the_last_key(string machines, string expected) =>
        Assert.Matches(expected, Outcome(() => RemovalPlan.Remove(Cluster(machines), "c")));

    [Fact]
    public void A_removal_warns_before_it_ends_the_backup() => Assert.StartsWith(
        "b: the service cannot use the backup",
        RemovalPlan.Remove(Cluster("ready unmounted"), "a").Warnings[0]);

    [Theory]
    [InlineData("ready ready", "/mnt/next", "^PrepareBackup a; Restart a, b$")]
    [InlineData("keyless keyless", "/mnt/kv", "^$")]
    [InlineData("keyless+unmounted keyless", "/mnt/kv", "^PrepareBackup b; Restart a, b$")]
    [InlineData("ready ready", "/mnt/kv", "^refused a: that backup is encrypted")]
    [InlineData("ready away", "/mnt/next", "^refused b: all members")]
    public void A_backup_needs_all_members(string machines, string destination, string expected)
    {
        var (request, backup) =
            (Update with { Changes = Setup.Changes }, new BackupTarget(destination, null, null));
        Assert.Matches(expected, Outcome(() => BackupPlan.For(Cluster(machines), request, backup, "", true)));
    }

    /// <summary>Each word lists the generations in a machine's key.</summary>
    [Theory]
    [InlineData("1 1", "Drop", "^Rotate anew add swap drop$")]
    [InlineData("1 1", "Add", "^Rotate anew add$")]
    [InlineData("12 1", "Drop", "^Rotate again swap drop$")]
    [InlineData("21 12", "Add", "^Rotate again$")]
    [InlineData("21 2", "Drop", "^Rotate again$")]
    [InlineData("21 1", "Drop", "^refused b: .*not from the same rotation")]
    public void A_rotation_continues_from_the_machine_that_is_ahead(
        string keys, string until, string expected)
    {
        var facts = Cluster("ready ready");
        var machines = facts.Machines.Zip(keys.Split(' '), (m, key) => m with
        {
            Key = Encoding.ASCII.GetBytes(string.Join('\n', key.Select(Authority))),
        });
        Assert.Matches(expected, Outcome(() => KeyPlan.For(facts with { Machines = [.. machines] }, until)));

        string Authority(char generation)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest(
                $"CN=Kv client CA {generation}-0a", key, HashAlgorithmName.SHA256);
            var signer = X509SignatureGenerator.CreateForECDsa(key);
            using var made = request.Create(request.SubjectName, signer, facts.Time, facts.Time, [1]);
            return made.ExportCertificatePem();
        }
    }

    private static long BumpOf(ClusterFacts facts, long given = RecoveryPlan.BumpDefault) =>
        RecoveryPlan.Restore(facts, Recovery with { Bump = given }).Steps.OfType<Step.Restore>()
            .Single().Bump;
}
