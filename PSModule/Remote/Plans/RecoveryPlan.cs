using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Recovery;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Replaces a cluster with one that has a new id and higher revisions. A restore names the source,
/// and a repair takes the newest one.</summary>
internal static class RecoveryPlan
{
    /// <summary>Stands for the rule of <see cref="RevisionBump"/>.</summary>
    public const long BumpDefault = RevisionBump.Fixed;

    /// <summary>A node must still be able to start a log segment and write a snapshot.</summary>
    private const long SpareBytes = 256 * Require.Mebibyte;

    public static Plan Restore(ClusterFacts facts, RecoveryRequest request)
    {
        var name = request.Snapshot ?? request.OldBackup(facts).Destination;
        Require.That(
            name is not null,
            $"{facts.Machines.Names()}: no backup is configured. Specify -From or -SnapshotPath.",
            KvErrorId.ParameterConflict);
        Require.SameAsProfile(facts, facts.Current);
        var plan = Begin(facts, request) with
        {
            Action = $"Stop cluster '{facts.Name}', set its data aside, "
                + $"and restore {BackupTarget.Shown(name!)}",
        };
        if (SavedSource(facts, request) is not { } source)
        {
            // Only an installed service can read the source.
            return RecoveryReview.Postpone(plan) with { IsProvisional = true };
        }

        if (source.Data.Revision is null)
        {
            throw new RefusalException(
                $"{source.Machine}: {source.Data.Problem?.TrimEnd('.')}.", KvErrorId.RestoreFailed);
        }

        return Replace(plan, facts, request, source, [source]);
    }

    public static Plan Repair(ClusterFacts facts, RecoveryRequest request)
    {
        MachineFacts[] survivors = [.. facts.Current.Where(m => m.HasData)];
        Require.That(
            survivors.Length > 0 || facts.IsRecovering,
            $"{facts.Machines.Names()}: no data was found. Add a session to a member that has its data, or "
            + "run Restore-KvCluster.",
            KvErrorId.QuorumLost);
        if (facts.Ready.Length > 0)
        {
            // An interrupted run may already have brought the quorum back.
            return InstallPlan.ForExisting(facts, request.Setup) with
            {
                Action = $"Install or start the members of cluster '{facts.Name}', which has a quorum",
            };
        }

        Require.Ownership(facts);
        Require.OneCluster(facts, survivors);
        Require.That(
            request.Force
                || 2 * survivors.Count(m => facts.Voters.Contains(m.Address)) <= facts.Voters.Length,
            $"{survivors.Names()}: a majority still has its data, so no write needs to be lost. "
            + "Start it with Install-KvCluster. If its data is damaged, use -Force.");
        var plan = Begin(facts, request) with
        {
            Action = $"Recover cluster '{facts.Name}' from the newest survivor or "
                + "backup, and lose the writes that are not in it",
        };
        List<Source> sources = [.. survivors.Select(m => new Source(m.Name, m, m.Data, IsSurvivor: true))];
        var damaged = sources.Where(s => s.Data.Revision is null && !s.Machine.IsRunning)
            .Select(s => $"{s.Name}: its data cannot be checked ({s.Data.Problem ?? "no result"}).").ToList();
        Require.None(
            damaged.Where(_ => !request.Force)
                .Select(text => text + " Repair that, or use -Force to leave it out."),
            KvErrorId.QuorumLost);
        if (SavedSource(facts, request) is { } backup)
        {
            var isForeign = backup.Data.ClusterId is { } id
                && survivors.Any(m => (m.Data.ClusterId ?? id) != id);
            if (backup.Data.Revision is null || isForeign)
            {
                damaged.Add($"{backup.Machine}: the backup cannot be used "
                    + $"({backup.Data.Problem ?? "it belongs to another cluster"}), so it is unknown "
                    + "whether it has later writes. It stays available for Restore-KvCluster -From.");
            }
            else
            {
                sources.Add(backup);
            }
        }

        plan = plan with { Warnings = [.. plan.Warnings, .. damaged] };
        var newest = Newest([.. sources.Where(s => s.Data.Revision is not null)]);
        var final = newest is null
            ? RecoveryReview.Postpone(plan)
            : Replace(plan, facts, request, newest, sources);

        // Only a stopped member shows the end of its log, and only an installed service reads the backup.
        if (survivors.Any(m => m.IsRunning) || !facts.Current.Any(m => m.IsInstalled))
        {
            Step[] steps = [.. plan.Steps, new Step.Stop(facts.Machines)];
            return final with { Steps = steps, IsProvisional = true };
        }

        Require.That(
            newest is not null, "No survivor has usable data. Run Restore-KvCluster.", KvErrorId.QuorumLost);
        return final;
    }

    private static Source? SavedSource(ClusterFacts facts, RecoveryRequest request)
    {
        if (facts.Source is not { } read)
        {
            return null;
        }

        var name = request.Snapshot ?? request.OldBackup(facts).ToString();
        return new(name, facts.Machines.First(m => m.Index == read.Reader), read.Data, IsSurvivor: false);
    }

    /// <summary>Compares logs as an election does: a longer log of an earlier term ends with writes that were
    /// never acknowledged. Sources that do not show their log compete by revision.</summary>
    private static Source? Newest(Source[] sources) => sources
        .Where(s => s.Data.LastTerm is not null)
        .OrderByDescending(s => (s.Data.LastTerm, s.Data.LastIndex))
        .Take(1)
        .Concat(sources.Where(s => s.Data.LastTerm is null))
        .OrderByDescending(s => (s.Data.Revision, s.IsSurvivor))
        .FirstOrDefault();

    /// <summary>Returns a plan that installs the missing machines.</summary>
    private static Plan Begin(ClusterFacts facts, RecoveryRequest request)
    {
        var missing = request.Setup.Missing(facts);
        Require.None(
            from other in facts.Outsiders
            where other.IsRunning
            select $"{other.Host}: this member of '{facts.Name}' is still running. Add its session, or stop "
                + "its service.");
        List<string> warnings =
        [
            .. from other in facts.Outsiders
               select $"{other.Host}: this member does not respond, and is dropped. If it is only cut off, "
                   + "it continues with the old data. When it returns, take it back with Install-KvCluster.",
        ];
        warnings.AddRange(InstallPlan.ReturnWarnings(facts));
        warnings.AddRange(request.Setup.KeptCertificates(facts));
        var ignoring = facts.Current.Where(m => m.IsInstalled && request.Setup.IsIgnoredBy(m));
        if (ignoring.Any())
        {
            warnings.Add(
                $"{ignoring.Names()}: -Setting applies only to new machines. "
                + "Use Update-KvCluster for these.");
        }

        // A returned machine then counts as a new one, also for a second plan.
        Step[] steps = [new Step.Install(missing), new Step.SetAside(facts.Returned, "old-" + facts.Stamp)];
        return new(facts.Machines.Names(), string.Empty, steps)
        {
            Staged = missing,
            Warnings = [.. warnings],
        };
    }

    private static Plan Replace(
        Plan plan, ClusterFacts facts, RecoveryRequest request, Source source, List<Source> candidates)
    {
        RequireSpace(facts, source, isSnapshot: request.Snapshot is not null);
        var keys = RecoveryKeys.For(facts, request, source.Name, source.Data);
        var highest = facts.Machines.Select(m => m.Data).Concat(candidates.Select(s => s.Data))
            .Max(data => data.Revision ?? 0);
        var bump = request.Bump == 0
            ? 0
            : FirstRevision(facts, request, highest) - source.Data.Revision!.Value;
        var (founder, folder, next) = (source.Machine, "old-" + facts.Stamp, request.NewBackup(facts));
        MachineFacts[] others = [.. facts.Machines.Where(m => m != founder)];
        List<Step> steps = [.. plan.Steps];
        List<string> warnings = [.. plan.Warnings, .. source.Data.Warnings.Select(w => $"{founder}: {w}")];
        warnings.AddRange(keys.Warnings());
        var isCompared = candidates.Count > 1 && candidates.All(s => s.Data.Revision is not null);
        List<string> notes = [.. candidates.Select(s => s.Describe(highest, isCompared && s == source))];
        if (request.Bump != BumpDefault)
        {
            warnings.Add("With this -BumpRevision, revisions and fencing tokens may repeat.");
        }

        if (next.Destination is not null)
        {
            notes.Add($"The new backup will be in {next}. -BackupTo selects another destination.");
            if (CreatorOfBackup(facts, request) is { } creator)
            {
                // A broken destination must not block a recovery, but a wrong argument should.
                var replacesKey = request.Credentials is not null
                    && BackupPlan.CredentialsIn(facts) is not null;
                var isRequired = request.BackupTo is not null || replacesKey;
                MachineFacts[] creatorFirst = [.. facts.Machines.OrderBy(m => m != creator)];
                steps.Add(new Step.PrepareBackup(creatorFirst, next, MayExist: false, isRequired));
            }
            else
            {
                warnings.AddRange(BackupPlan.Warnings(facts.Current.Where(m => m.IsInstalled)));
            }

            steps.Add(new Step.AllowBackup(facts.Machines, next with { Destination = null }));
        }

        // In this order, a repeated run selects the same founder, and does not take it for a returned
        // machine.
        var old = request.OldBackup(facts);
        steps.Add(new Step.Stop(facts.Machines));
        steps.Add(new Step.SetAside(source.IsSurvivor ? others : facts.Machines, folder));
        steps.Add(new Step.Edit([founder], NewSettings));
        steps.Add(new Step.Edit(others, NewSettings));
        if (source.IsSurvivor)
        {
            steps.Add(new Step.Salvage(founder, folder, bump) { Keys = keys });
            steps.Add(new Step.Start(facts.Machines));
        }
        else
        {
            string[] flags = request.Snapshot is null ? ["--from=" + old.Destination, .. request.Point] : [];
            steps.Add(new Step.Start(facts.Machines));
            steps.Add(new Step.Restore(founder, source.Name, flags, bump) { Keys = keys });
        }

        steps.Add(new Step.AwaitReady(facts.Machines));
        steps.Add(new Step.Complete(facts.Machines, [.. facts.Machines.Select(m => m.Name)]));
        if (next.Destination is not null)
        {
            steps.Add(new Step.AwaitRestorePoint(IsRequired: false));
        }

        return new RecoveryReview(facts, source.Name, founder, source.Data, source.IsSurvivor)
            .AddTo(plan with { Steps = [.. steps], Warnings = [.. warnings], Notes = [.. notes] });

        SettingsText NewSettings(MachineFacts machine, SettingsText settings)
        {
            var earlier = EarlierBackups.AfterRecovery(facts, request);
            settings = EarlierBackups.In(next.In(settings, machine), earlier);

            // Among several hosts, only the one with the first name could create the cluster.
            return settings.Replacing(Predecessors.Of(facts)).Recovering(true)
                .With("force-new-cluster", null)
                .With("join", machine == founder ? founder.Address : JoinHost.List(facts.Hosts));
        }
    }

    private static long FirstRevision(ClusterFacts facts, RecoveryRequest request, long highest) =>
        highest + (request.Bump == BumpDefault ? RevisionBump.Of(highest, facts.Time) : request.Bump);

    /// <summary>Returns a machine that can prepare the new backup, or null. Next to a share that is not
    /// mounted, it would be on a local disk.</summary>
    private static MachineFacts? CreatorOfBackup(ClusterFacts facts, RecoveryRequest request)
    {
        var isUntried = request.BackupTo is not null || request.Credentials is not null;
        return facts.Current.Where(m => isUntried || m.CanBackUp != Answer.No)
            .OrderBy(m => m.CanBackUp != Answer.Yes).FirstOrDefault(m => m.IsInstalled);
    }

    /// <summary>The old data stays on the disks.</summary>
    private static void RequireSpace(ClusterFacts facts, Source source, bool isSnapshot)
    {
        var size = source.IsSurvivor ? source.Machine.DataBytes : source.Data.SizeBytes.GetValueOrDefault();
        Require.None(
            from machine in facts.Machines
            let copies = isSnapshot && machine == source.Machine ? 2 : 1
            let missing = (copies * size) + SpareBytes - machine.DataSpace
            where missing > 0
            select $"{machine}: the data does not fit in {machine.DataDirectory} next to the old data. Free "
                + $"{(missing / Require.Mebibyte) + 1} MiB more, for example in the folders old-*.");
    }

    /// <summary>A survivor, or a backup or snapshot with the machine that reads it.</summary>
    private sealed record Source(string Name, MachineFacts Machine, DataFacts Data, bool IsSurvivor)
    {
        public string Describe(long highest, bool isChosen)
        {
            if (Data.Revision is not { } revision)
            {
                return $"{Name}: its revision is unknown" + (Machine.IsRunning ? " until it stops." : ".");
            }

            var time = Data.Time is null ? null : $" of {Data.Time}";
            var loss = (highest - revision) switch
            {
                0 => "no known write",
                1 => "one later revision",
                < RevisionBump.LeadMin and var count => $"{count} later revisions",
                _ => "all later writes",
            };
            return $"{Name}: it has revision {revision}{time}, and lacks {loss}."
                + (isChosen ? " This is the most recent data." : null);
        }
    }
}
