using Kv.PowerShell.Local;

namespace Deployment.Tests;

/// <summary>Builds facts from one word for each of the machines a, b, c and so on. A word is a list of
/// traits, such as stopped+full. The members "away" (ready) and "lost" have no session.</summary>
internal static class Given
{
    public const string Id = "1";
    public const long Revision = 100;

    public static readonly Version Release = new(0, 9, 0);
    public static readonly SetupRequest Setup = new(Programs, new Dictionary<string, string?>());
    public static readonly RecoveryRequest Recovery = new(Setup);

    public static readonly UpdateRequest Update =
        new(Programs, new Dictionary<string, string?> { ["max-txn-ops"] = "200" });

    public static ClusterFacts Cluster(string words)
    {
        var all = words.Split(' ').Select((word, i) => (Traits: word.Split('+'), Name: $"{(char)('a' + i)}"))
            .ToList();
        string[] members =
            [.. from m in all where !m.Traits.Intersect(["new", "other", "returned"]).Any() select m.Name];
        var machines = all.Where(m => m.Traits[0] is not ("away" or "lost"))
            .Select((m, i) => m.Traits.Aggregate(Member(i, m.Name, members), With));
        return new("prod", [.. machines])
        {
            Time = new DateTime(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc),
            Outsiders =
            [
                .. from m in all
                   where m.Traits[0] is "away" or "lost"
                   select m.Traits[0] == "away"
                       ? new Outsider(m.Name, true, null)
                       : new(m.Name, false, "down"),
            ],
        };
    }

    /// <summary>Adds a backup that the first installed machine has read; without a revision, in
    /// vain.</summary>
    public static ClusterFacts WithSource(this ClusterFacts facts, long? revision) =>
        facts.Current.FirstOrDefault(m => m.IsInstalled) is { } reader
            ? facts with
            {
                Source = new(reader.Index, revision is { } at ? Log(at) : new() { Problem = "gone" }),
            }
            : facts;

    /// <summary>Returns the steps that change machines, or the refusal.</summary>
    public static string Outcome(Func<Plan> plan)
    {
        try
        {
            return string.Join("; ", plan().Steps.Select(Describe).Where(text => !text.EndsWith(' ')));
        }
        catch (RefusalException refusal)
        {
            return "refused " + refusal.Message;
        }
    }

    private static string Describe(Step step) => step.GetType().Name + " " + step switch
    {
        Step.Install install => install.Installations.Names(),
        Step.Restart restart => restart.Installations.Names(),
        Step.Start start => start.Machines.Names(),
        Step.Stop stop => stop.Machines.Names(),
        Step.SetAside move => move.Machines.Names(),
        Step.KeepSnapshot snapshot => snapshot.Machine.Name,
        Step.SaveSnapshot snapshot => snapshot.Path,
        Step.Create create => create.Machines.Names(),
        Step.Restore restore => restore.Founder.Name,
        Step.Salvage salvage => salvage.Survivor.Name,
        Step.PrepareBackup prepare => prepare.Machines[0].Name,
        Step.RemoveMember removal => removal.Member.Address,
        Step.DeleteSettings deletion => deletion.WithBackupKey ? "and key" : "only",
        Step.Rotate rotate =>
            (rotate.IsResumed ? "again" : "anew") + string.Concat(rotate.Commands.Select(c => " " + c)),
        _ => "",
    };

    private static ProgramOffer Programs(MachineFacts machine) =>
        new($"{Release}", Release, machine.Version == Release, 1 << 20, null);

    private static DataFacts Log(long revision, ulong term = 2) =>
        new() { ClusterId = Id, Revision = revision, LastIndex = (ulong)revision, LastTerm = term };

    private static MachineFacts Empty(int index, string name) => new(index, name, JoinHost.Parse(name))
    {
        IsReady = Answer.No,
        Problem = "stopped",
        DataSpace = 1L << 40,
        ProgramSpace = 1L << 40,
    };

    private static MachineFacts Member(int index, string name, string[] members) => Empty(index, name) with
    {
        Settings = SettingsText.OfCluster("prod").With("backup-to", "/mnt/kv").Replacing(["0"]),
        Backup = new("/mnt/kv", "key"u8.ToArray(), null),
        CanBackUp = Answer.Yes,
        HasService = true,
        IsRunning = true,
        HasData = true,
        IsReady = Answer.Yes,
        Problem = null,
        Version = Release,
        Package = $"{Release}",
        Key = [1],
        RecordedMembers = members,
        Members = [.. members.Select(host => new MemberFacts(JoinHost.Parse(host), null))],
        Data = new() { ClusterId = Id, Revision = Revision },
    };

    private static MachineFacts With(MachineFacts m, string trait) => trait switch
    {
        "ready" => m,
        "leader" => m with { IsLeader = true },
        "waiting" => m with { IsReady = Answer.No, Problem = "no leader" },
        "unknown" => m with { IsReady = Answer.Unknown, Problem = "firewall", Data = new(), Members = null },
        "stopped" => m with
        {
            IsRunning = false,
            IsReady = Answer.No,
            Problem = "stopped",
            Members = null,
            Data = Log(m.Data.Revision!.Value) with { ClusterId = m.Data.ClusterId },
        },
        "ahead" => With(m, "stopped") with { Data = Log(Revision + 10) },
        "deposed" => With(m, "stopped") with { Data = Log(Revision + 20, term: 1) },
        "damaged" => With(m, "stopped") with { Data = new() { Problem = "bad checksum" } },
        "emptied" => With(m, "stopped") with { HasData = false, Data = new() },
        "interrupted" => m with { Settings = m.Settings!.Replacing([Id]).Recovering(true) },
        "new" or "wiped" => Empty(m.Index, m.Name),
        "other" or "returned" => Member(m.Index, m.Name, [m.Name]) with
        {
            Settings = SettingsText.OfCluster("prod"),
            Data = new() { ClusterId = trait == "other" ? "2" : "0", Revision = 5 * Revision },
        },
        "older" => m.HasService ? m with { Version = new(0, 8, 0), Package = "0.8.0" } : m,
        "newer" => m.HasService ? m with { Version = new(0, 10, 0), Package = "0.10.0" } : m,
        "full" => m with { DataSpace = 0, ProgramSpace = 0 },
        "unmounted" => m with { CanBackUp = Answer.No },
        "keyless" => m with { Backup = m.Backup with { Key = null } },
        _ => throw new ArgumentException(trait),
    };
}
