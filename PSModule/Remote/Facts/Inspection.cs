using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Gathers the facts for a plan, and again to judge its result. It changes nothing outside of the
/// machines' temporary files.</summary>
internal sealed class Inspection(Fleet fleet)
{
    /// <summary>Returns the services and files, without calling a member.</summary>
    public ClusterFacts OfFiles() => new(fleet.Name, [.. fleet.Machines.Select(m => m.Facts)])
    {
        Local = fleet.Record.Read(),
        Time = DateTime.UtcNow,
    };

    /// <summary>Adds the state of all members.</summary>
    public ClusterFacts OfMembers()
    {
        fleet.OnAll(fleet.Machines, machine => machine.RefreshAsync());
        var access = fleet.Machines.Where(m => m.Facts.IsRunning).ToDictionary(m => m, fleet.FindAccess);
        var facts = OfFiles() with
        {
            Machines = fleet.OnAll(fleet.Machines, machine => machine.Facts.IsRunning
                ? AskAsync(machine, access[machine])
                : Task.FromResult(machine.Facts with { IsReady = Answer.No, Problem = "it is stopped" })),
        };
        var caller = facts.Current.Where(m => m.IsRunning).Select(m => access[fleet[m]]).FirstOrDefault();
        var others = facts.Members.Where(member => !facts.Hosts.Contains(member.Address));
        return facts with { Outsiders = fleet.OnAll(others, member => AskAsync(member, caller)) };
    }

    /// <summary>Like <see cref="OfMembers"/>, but gives running members the time for an election.</summary>
    public ClusterFacts OfSettledMembers() => fleet.Settle(
        OfMembers,
        facts => !facts.Current.Any(m => m.IsRunning && m.HasData && m.IsReady == Answer.No)
            && !facts.Outsiders.Any(other => other.IsRunning && other.Problem is not null));

    /// <summary>Adds what matters for new members: their data directories, clocks and the network.</summary>
    public ClusterFacts ForSetup(SetupRequest request, bool settles)
    {
        var files = OfFiles();
        fleet.OnAll(
            files.Machines.Where(m => m.Settings is null && request.DataDirectoryOf(files, m) is not null),
            machine => fleet[machine].InspectAsync(request.DataDirectoryOf(files, machine)));
        var facts = settles ? OfSettledMembers() : OfMembers();
        if (Recognize(facts, request))
        {
            facts = OfMembers();
        }

        return facts with
        {
            Obstacles =
            [
                .. fleet.Console.Await(NetworkChecks.ClocksAsync(fleet.Machines)),
                .. fleet.Console.Await(NetworkChecks.PortsAsync(fleet.Machines, fleet.Console.Stop)),
            ],
        };
    }

    /// <summary>Adds whether each service can use its backup.</summary>
    public ClusterFacts WithBackups(ClusterFacts facts) => facts with
    {
        Machines = fleet.OnAll(facts.Machines, async machine =>
            machine.IsInstalled && machine.Backup.Destination is not null
                ? machine with
                {
                    CanBackUp = await fleet[machine].CanUseAsync(machine.Backup).ConfigureAwait(false),
                }
                : machine),
    };

    /// <summary>Adds all sources of a recovery, and the members that only the machines reach.</summary>
    public ClusterFacts ForRecovery(ClusterFacts facts, RecoveryRequest request)
    {
        var silent = facts.Outsiders.Where(o => !o.IsRunning).Select(o => JoinHost.Parse(o.Host)).ToList();
        var failures = fleet.OnAll(fleet.Machines, m => m.ReachAsync([.. silent.Select(h => h.PeerUrl)]));
        var reached = silent.Where((_, i) => failures.Any(failure => failure[i].Length == 0));
        facts = facts with
        {
            Machines = fleet.OnAll(WithBackups(facts).Machines, WithDataAsync),
            Outsiders = Array.ConvertAll(facts.Outsiders, other => other with
            {
                IsRunning = other.IsRunning || reached.Any(host => host.ToString() == other.Host),
            }),
        };

        var backup = request.OldBackup(facts);
        var readers = facts.Current.Where(m => m.IsInstalled).OrderBy(m => m.CanBackUp != Answer.Yes);
        if (readers.FirstOrDefault() is not { } reader || (request.Snapshot ?? backup.Destination) is null)
        {
            return WithDataKeys(facts);
        }

        var source = request.Snapshot is { } path
            ? new(reader.Index, ReadSnapshot(reader, path))
            : ReadBackup(reader, backup, request, facts);
        return WithDataKeys(facts with { Source = source });
    }

    private ClusterFacts WithDataKeys(ClusterFacts facts)
    {
        var sources = facts.Machines.Select(m => m.Data).Append(facts.Source?.Data);
        if (!sources.Any(data => RecoveryKeys.AreNeededFor(data?.Inventory)))
        {
            return facts;
        }

        var found = fleet.OnAll(fleet.Machines, machine => machine.ReadDataKeysAsync());
        return facts with { DataKeys = [.. found.SelectMany(lines => lines).Distinct()] };
    }

    /// <summary>Gives reinstalled machines the addresses of their members. Returns whether any has
    /// changed.</summary>
    private bool Recognize(ClusterFacts facts, SetupRequest request)
    {
        var hasChanged = false;
        foreach (var machine in facts.Machines)
        {
            if (Replacements.FormerMember(facts, request, machine) is { } member
                && (member.Address != machine.Address || member.AdvertisedUrl != machine.ClientUrl))
            {
                fleet.Console.Tell($"{machine}: it was the member {member.Host}, and keeps the addresses of "
                    + "that member. If it is another machine, specify its host with -HostName.");
                fleet[machine].TakeAddressesOf(member);
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    private SourceFacts ReadBackup(
        MachineFacts reader, BackupTarget backup, RecoveryRequest request, ClusterFacts facts)
    {
        fleet.Console.Begin("Reading the backup");
        var backups = new BackupReader(fleet.Console, fleet[reader], backup, request.Point);
        var (data, address) = new BackupSearch(facts, request, backups).Run();
        return new(reader.Index, data, address);
    }

    private DataFacts ReadSnapshot(MachineFacts reader, string path)
    {
        using var file = File.OpenRead(path);
        if (file.Length > reader.ProgramSpace)
        {
            return new() { Problem = "the snapshot does not fit on the disk for programs" };
        }

        fleet.Upload("the snapshot", "snapshot.db", new() { [fleet[reader]] = file });
        return fleet.Console.Await(fleet[reader].ReadSnapshotAsync());
    }

    private async Task<MachineFacts> WithDataAsync(MachineFacts machine) =>
        machine is { HasData: true, IsRunning: false } && fleet[machine].HasTools
            ? machine with { Data = await fleet[machine].ReadDataAsync().ConfigureAwait(false) }
            : machine;

    private static async Task<MachineFacts> AskAsync(Machine machine, ClusterAccess? access)
    {
        var facts = await FromHereAsync().ConfigureAwait(false);
        if (facts.IsReady != Answer.Unknown)
        {
            return facts;
        }

        // The machine's own probe does not depend on this computer's network or clock.
        var local = await machine.IsReadyAsync().ConfigureAwait(false);
        if (local == Answer.No)
        {
            return facts with { IsReady = Answer.No };
        }

        // The member may have started in the meantime.
        facts = await FromHereAsync().ConfigureAwait(false);
        var state = local == Answer.Yes ? "is ready" : "may be ready";
        var problem = $"its member {state}, but this computer cannot use it ({facts.Problem})";
        return facts.IsReady == Answer.Unknown ? facts with { Problem = problem } : facts;

        Task<MachineFacts> FromHereAsync() => access?.DescribeAsync(machine.Facts)
            ?? Task.FromResult(machine.Facts with { Problem = "its key or its programs are damaged" });
    }

    private async Task<Outsider> AskAsync(MemberFacts member, ClusterAccess? access)
    {
        var url = member.AdvertisedUrl;
        if (await NetworkChecks.ConnectAsync(url, fleet.Console.Stop).ConfigureAwait(false) is { } failure)
        {
            return new(member.Address, false, failure);
        }

        var problem = access is null
            ? "it cannot be asked without a running member"
            : (await access.ProbeAsync(url.ToString()).ConfigureAwait(false)).Problem;
        return new(member.Address, true, problem);
    }
}
