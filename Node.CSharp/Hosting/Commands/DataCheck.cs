using Kv.Common.Platform;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Node.Api.Inventories;
using Kv.Node.Engine.Startup;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Values;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Node.Hosting.Commands;

/// <summary>Runs the <see cref="StartInspection"/> for <c>kvnode check</c>, and describes its
/// result.</summary>
internal sealed class DataCheck(NodeOptions options, CheckReport report)
{
    private const int EntriesPerStep = 1_000;

    private readonly string _what = $"data in {options.DataDir}";

    public async Task<CheckResult> RunAsync(NodeTls? tls, CancellationToken token)
    {
        try
        {
            using var search = NodeHost.NewSearch(options, tls);
            return await InspectAsync(search, token);
        }
        catch (OptionsException problem) when (problem.IsUnreachable)
        {
            // The check may run before the other machines are started.
            return new(
                CheckGrade.Warning, "initial cluster", $"{problem.Message}; the node cannot start yet");
        }
        catch (Exception problem) when (StartFailure.Explain(problem, options) is { } reason)
        {
            report.Start = problem is DirectoryInUseException ? "running" : "refuse";
            return new(CheckGrade.Failed, problem is OptionsException ? "initial cluster" : _what, reason);
        }
    }

    /// <summary>Returns the state after the whole log; null if that needs a value that is lost.</summary>
    private static StoreState? Replay(StartPlan.Recover member)
    {
        try
        {
            var snapshot = member.Snapshot.State;
            var entries = member.Entries ?? member.Log.Read(snapshot.AppliedIndex + 1, member.Log.LastIndex);
            return entries.Chunk(EntriesPerStep).Aggregate(snapshot, ValueReader.Apply);
        }
        catch (DamagedValueException)
        {
            return null;
        }
    }

    private async Task<CheckResult> InspectAsync(PeerClient search, CancellationToken token)
    {
        PrivateFiles.CheckDirectory(options.DataDir);
        PrivateFiles.CheckDirectory(DataDirectory.Log(options));
        var disk = new PhysicalDisk();
        var inspection = new StartInspection(options, disk) { IsDryRun = true };
        inspection.RequireUsable();
        report.HasData = inspection.HasLog;
        var values = ValueDirectory.ForReading(disk, DataDirectory.Values(options));
        StartPlan plan;
        StoreState? state;
        using (inspection.HasLog ? disk.LockDirectory(DataDirectory.Log(options)) : null)
        {
            plan = await inspection.DecideAsync(search, values, HostServices.OfProcess.Threads, token);
            state = plan is StartPlan.Recover stored ? Replay(stored) : null;
            if (state is not null)
            {
                var inventory = await StateInventory.OfAsync(state, ValueReader.Local, token);
                var missing = MissingDataKeys.Of(state, DataKeyFiles.ReadOwn(options));
                report.Inventory = inventory.Lacking(missing);
            }
        }

        if (plan is StartPlan.Recover member)
        {
            var cluster = member.Log.Identity.ClusterId;
            var other = await JoinedIdentity.FindOtherClusterAsync(options, cluster, search, token);
            var result = Describe(
                member, state, [.. FindWarnings(member, state, values).Append(other).OfType<string>()]);

            // A damaged file prevents a start but not a repair, so the report already has the revision.
            _ = new DataKeyRing(disk, options);
            return result;
        }

        if (report.FreeBytes == 0)
        {
            throw new DataDirectoryException("the disk is full, so a new member cannot create its files");
        }

        if (plan is StartPlan.Join)
        {
            await NodeHost.NewJoiner(options, search, NullLogger.Instance).SurveyAsync(token);
        }

        report.Start = plan is StartPlan.Join || options.JoinsExistingCluster ? "join" : "create";
        return new(CheckGrade.Ok, _what, "none: this is a new member");
    }

    private CheckResult Describe(StartPlan.Recover member, StoreState? state, string[] warnings)
    {
        var log = member.Log;
        report.Start = "recover";
        report.ClusterId = PeerHeaders.Hex(log.Identity.ClusterId);
        report.MemberId = PeerHeaders.Hex(log.Identity.MemberId);
        (report.LastIndex, report.LastTerm, report.Revision) = (log.LastIndex, log.LastTerm, state?.Revision);
        report.Members = state?.Members
            .Select(one => new CheckedMember(PeerHeaders.Hex(one.Id), one.Name, one.PeerUrls, one.IsLearner))
            .ToArray();
        var text = $"member {report.MemberId} of cluster {report.ClusterId}, "
            + $"log up to index {log.LastIndex} of term {log.LastTerm}";
        var grade = warnings.Length > 0 ? CheckGrade.Warning : CheckGrade.Ok;
        return new(grade, _what, string.Join("; ", warnings.Prepend(text)));
    }

    private IEnumerable<string?> FindWarnings(
        StartPlan.Recover member, StoreState? state, ValueDirectory values)
    {
        if (Array.Find(values.Kept, file => file.NeedsRepair) is { } lost)
        {
            var damage = lost.IsIncomplete ? "missing or too short" : "damaged";
            yield return $"{lost.Path} is {damage}, so some values are lost here";
        }

        if (state is null)
        {
            yield return "the end of the log was not checked, because it needs a lost value";
        }

        yield return QuotaCheck.FindShortage(options, member.Snapshot.State, member.Snapshots.FileBytes);
        yield return member.Snapshot.Damaged is [var first, ..] ? first.Message : null;
        if (member.Log.Repair is { BytesCut: var bytes })
        {
            yield return $"the log ends with an incomplete record of {bytes} bytes, "
                + "which the start will remove";
        }

        if (state?.RemovedMembers.Contains(member.Log.Identity.MemberId) == true)
        {
            yield return "this member was removed from its cluster, so the node will exit";
        }

        if (report.Inventory?.MissingDataKeys is { } missing)
        {
            yield return $"{DataDirectory.DataKeys(options)} lacks the data key "
                + $"{string.Join(", ", missing)}, so some secrets cannot be read until a member sends it";
        }

        yield return member.Conflict;
    }
}
