using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <param name="Programs">Called only for machines that may need programs.</param>
/// <param name="Changes">The values of -Setting.</param>
internal sealed record UpdateRequest(
    Func<MachineFacts, ProgramOffer> Programs, IReadOnlyDictionary<string, string?> Changes)
{
    /// <summary>Whether the user has selected the programs.</summary>
    public bool HasNodePath { get; init; }

    public bool RestartsAll { get; init; }

    public IdentityFiles? Identity { get; init; }

    public PreferredLeaders? Leaders { get; init; }

    public CertificateChoice? Certificates { get; init; }

    public bool SavesSnapshot { get; init; }

    /// <summary>The file on this computer for the snapshot; null to keep it on a member.</summary>
    public string? Snapshot { get; init; }

    public bool SnapshotExists { get; init; }

    public IReadOnlyDictionary<string, string?> ChangesFor(MachineFacts machine)
    {
        var changes = Leaders?.AddTo(Changes, machine) ?? Changes;
        return Certificates?.AddTo(changes, machine) ?? changes;
    }
}

/// <summary>Restarts one member at a time with new programs or settings.</summary>
internal static class UpdatePlan
{
    private const long SpareBytes = 256 * Require.Mebibyte;

    public static Plan For(ClusterFacts facts, UpdateRequest request)
    {
        Require.Manageable(facts);
        request.Leaders?.Check(facts, request.Changes);
        request.Certificates?.Check(facts, request.Changes);
        var all = Array.ConvertAll(
            facts.Machines, m => InstallationOf(m, request, KeepsPrograms(m, request)));
        var restarts = Restarts(facts, all, request.RestartsAll);
        MachineFacts[] reloading = [.. facts.Machines.Where(m => request.Identity?.IsOn(m) == false)];
        MachineFacts[] renewing =
            [.. from next in all.Except(restarts) where next.Certificate is not null select next.Machine];
        List<Step> steps = [new Step.InstallIdentity(reloading), new Step.RenewCertificates(renewing)];
        if (restarts.Length > 0 && request.SavesSnapshot)
        {
            Require.That(
                facts.Ready.Length > 0,
                $"{facts.Machines.Names()}: no member is ready, so there can be no snapshot. Start them with "
                + "Install-KvCluster, or use -NoSnapshot.",
                KvErrorId.NodeNotReady);
            Require.That(
                !request.SnapshotExists,
                $"The file '{request.Snapshot}' already exists. Choose another -SnapshotPath.",
                KvErrorId.FileFailed);
            Require.MemberList(facts);
            steps.Add(SnapshotStep(facts, request.Snapshot));
        }

        steps.Add(new Step.Restart(restarts));
        steps.Add(new Step.Complete(facts.Machines, [.. reloading.Select(m => m.Name)]));
        if (request.Identity is { } identity)
        {
            steps.Add(new Step.AwaitIdentity(identity));
        }

        // Only an upload shows that a destination works. Members without a session still use another one.
        if (request.Changes.TryGetValue("backup-to", out var to) && to is not null && HasAllVoters(facts))
        {
            steps.Add(new Step.AwaitRestorePoint(IsRequired: true));
        }

        var cluster = $"cluster '{facts.Name}'";
        var action = restarts.Length > 0 ? $"Update and restart the members of {cluster} in this order"
            : renewing.Length > 0 ? $"Renew the certificates of {cluster} without a restart"
            : request.Identity is not null ? $"Set the identity rules of {cluster} without a restart"
            : $"Keep {cluster}, which is up to date";
        var checks = all.Except(restarts)
            .Where(next => reloading.Concat(renewing).Contains(next.Machine));
        return new((restarts.Length > 0 ? restarts : all).Names(), action, [.. steps])
        {
            Staged = [.. restarts, .. checks.Select(next => next with { IsUpdate = false, Programs = null })],
            Warnings = [.. OutageWarning(facts, restarts), .. Warnings(facts, request), .. Mixture(all)],
            Notes = reloading.Length > 0
                ? [$"{reloading.Names()}: new identity rules, which a rollback keeps"]
                : [],
        };
    }

    public static Installation InstallationOf(
        MachineFacts machine, UpdateRequest request, bool keepsPrograms)
    {
        var programs = keepsPrograms ? null : request.Programs(machine);
        var changed = machine.Settings!.With(request.ChangesFor(machine)).KeepingKey();
        return new(machine, programs, EarlierBackups.AfterChange(machine.Settings, changed))
        {
            IsUpdate = true,
            Certificate = request.Certificates?.For(machine),
            Changes = [.. request.ChangesFor(machine).Keys],
            IdentityFiles = request.Identity?.For(machine) ?? machine.IdentityFiles,
        };
    }

    /// <summary>Selects the members that need a restart, in the expected order.</summary>
    public static Installation[] Restarts(ClusterFacts facts, Installation[] all, bool restartsAll)
    {
        var restarts = InOrder(
            facts, all.Where(next => restartsAll || next.Machine.IsReady != Answer.Yes || !next.IsInPlace));
        Require.None(restarts.SelectMany(Require.Shortages));
        if (restarts.Length > 0)
        {
            Require.None(Risks(facts, Next(facts, restarts)), KvErrorId.NodeNotReady);
        }

        return restarts;
    }

    /// <summary>Selects the members to restart now. Without a quorum, none can become ready alone.</summary>
    public static Installation[] Next(ClusterFacts facts, IEnumerable<Installation> left)
    {
        var ordered = InOrder(facts, left);
        var isDown = facts.Ready.Length == 0 && facts.Outsiders.All(other => other.Problem is not null);
        return isDown && ordered.All(next => next.Machine.IsReady == Answer.No) ? ordered : [ordered[0]];
    }

    /// <summary>Returns the reasons against these restarts. A member that serves clients, or did so when the
    /// plan was made, stops only while all voters are ready.</summary>
    public static string[] Risks(ClusterFacts facts, Installation[] restarts) =>
    [
        .. from next in restarts
           where next.Machine.IsReady != Answer.No || Now(facts, next).IsReady != Answer.No
           from host in facts.Voters
           let problem = facts.ProblemOf(host)
           where problem is not null
           select $"{host}: the member is not ready ({problem}), so restarting {next} would risk the quorum. "
               + "Repair it, or remove it with Remove-KvMachine.",
    ];

    public static bool HasAllVoters(ClusterFacts facts) => !facts.Voters.Except(facts.Hosts).Any();

    public static string[] OutageWarning(ClusterFacts facts, Installation[] restarts) =>
        restarts.Any(next => next.Machine.IsReady == Answer.Yes) && facts.Voters.Length < 3
            ? ["With fewer than three voters, the cluster is unavailable during each restart."]
            : [];

    private static Step SnapshotStep(ClusterFacts facts, string? path)
    {
        if (path is not null)
        {
            return new Step.SaveSnapshot(facts.Ready.First(m => m.Members is not null), path);
        }

        // The snapshot must not fill the disk of the member's log.
        var keeper = Array.Find(facts.Ready, m => m.DataSpace >= (2 * m.DataBytes) + SpareBytes);
        Require.That(
            keeper is not null,
            $"{facts.Ready.Names()}: the data disk has no room for a snapshot. Free space, or use "
            + "-SnapshotPath or -NoSnapshot.");
        return new Step.KeepSnapshot(keeper!, facts.Stamp + ".db");
    }

    /// <summary>Failed members go first, because the cluster cannot spare another one. Among them, one that
    /// is running may still vote. The leader goes last.</summary>
    private static Installation[] InOrder(ClusterFacts facts, IEnumerable<Installation> restarts) =>
    [
        .. from next in restarts
           let now = Now(facts, next)
           orderby next.Machine.IsReady != Answer.No, now.IsReady != Answer.No, now.IsRunning, now.IsLeader
           select next,
    ];

    private static MachineFacts Now(ClusterFacts facts, Installation next) =>
        facts.Machines.First(m => m.Index == next.Machine.Index);

    /// <summary>Programs that the user has not selected never replace newer ones, nor another build of their
    /// release for a change of settings. A change of identity rules or a renewal may be urgent, so it
    /// does not upgrade.</summary>
    private static bool KeepsPrograms(MachineFacts machine, UpdateRequest request)
    {
        if (request.HasNodePath || machine.Version is not { } installed)
        {
            return false;
        }

        var changesRules = request.Identity is not null && machine.Settings![IdentityFiles.Key] is not null;
        var renews = request.Certificates?.For(machine) is not null
            && machine.Settings!.UsesInstalledFile(machine);
        return request.RestartsAll
            || changesRules
            || renews
            || (request.Programs(machine).Version is { } own
                && (own < installed || (own == installed && request.ChangesFor(machine).Count > 0)));
    }

    private static string[] Mixture(Installation[] all) =>
        all.Any(next => next.ChangesCertificate && next.Settings.HasOwnCertificate())
        && all.Where(next => !next.Settings.HasOwnCertificate()).Names() is { Length: > 0 } names
            ? [$"{names}: the cluster key still signs the certificate, so clients still need a profile."]
            : [];

    private static IEnumerable<string> Warnings(ClusterFacts facts, UpdateRequest request)
    {
        var keeping = facts.Machines.Where(m => !request.RestartsAll && KeepsPrograms(m, request));
        if (keeping.FirstOrDefault(m => request.Programs(m).Version is { } own && own < m.Version)
            is { } newer)
        {
            yield return $"The machines keep Kv {newer.Version}, because this computer has only "
                + $"{request.Programs(newer).Version}. To downgrade, specify -NodePath.";
        }

        if (request.Leaders is not null && !HasAllVoters(facts))
        {
            yield return "Members that were left out keep their leader priority.";
        }

        if (request.Identity is not null && !HasAllVoters(facts))
        {
            yield return "Members that were left out keep their identity rules, including any that you have "
                + "revoked.";
        }
    }
}
