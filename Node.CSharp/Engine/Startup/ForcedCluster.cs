using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Microsoft.FSharp.Core;

namespace Kv.Node.Engine.Startup;

/// <summary>Implements --force-new-cluster: creates a single-member cluster from one member's data. Ordinary log
/// entries remove the other members, so later code needs no special case.</summary>
internal static class ForcedCluster
{
    /// <summary>Applies the flag, unless it was left in the settings after a recovery.</summary>
    public static async Task ConsiderAsync(
        NodeOptions options, NodeStorage storage, IClusterSearch search, TimeProvider clock, ILogger logger,
        CancellationToken token)
    {
        var (self, mark) = (storage.Identity.MemberId, new Markers(storage.Disk, options).Forced);
        if (!options.ForceNewCluster)
        {
            mark.Remove();
            return;
        }

        var wasForced = mark.Exists;
        var latest = ValueReader.Apply(storage.State, storage.Entries);
        Member[] members = [.. latest.Members];
        // A copy at another address becomes a separate cluster, and does not affect the running one.
        var running = members.Any(member => member.Id == self && ClusterIdentity.HasPeerUrls(member, options.InitialAdvertisePeerUrls))
            ? await search.FindRunningAsync(storage.Identity, storage.Roster, members.Where(member => member.Id != self), token)
            : [];
        if (MembershipRules.IgnoresForce(members, self, running, wasForced))
        {
            logger.ForceIgnored(
                wasForced ? "the previous start also had it" : "a majority of the members is running",
                mark.Path);
        }
        else
        {
            RestoreKeys.RequireForForcedStart(storage.DataKeys, latest, options);
            (storage.HardState, storage.Entries) = Make(storage, latest, clock.GetUtcNow(), logger);
        }

        if (!wasForced)
        {
            mark.Create();
        }
    }

    /// <summary>Commits the whole log, appends entries that remove all other members, and makes the result durable.
    /// Entries not known to be committed are kept, because the lost members may have formed a quorum that
    /// acknowledged them, and a follower learns of commits later than the leader. Callers of unacknowledged writes
    /// received an unknown outcome, so keeping those writes is correct.</summary>
    /// <returns>The resulting hard state and log entries.</returns>
    private static (HardState HardState, Entry[] Entries) Make(
        NodeStorage storage, StoreState latest, DateTimeOffset now, ILogger logger)
    {
        var (identity, state, hardState, entries, log) = (storage.Identity, storage.State, storage.HardState, storage.Entries, storage.Log);
        var self = identity.MemberId;
        var last = entries.Length == 0 ? state.Mark.Index : entries[^1].Index;
        var all = new HardState(hardState.Term, hardState.Vote, last);
        var raft = RaftMachine.Restore(new RaftOptions(self, 10, 1, 0), all, state.Mark, entries).Status;
        var own = latest.Members.First(member => member.Id == self);
        var others = latest.Members.Where(member => member.Id != self).ToArray();
        var term = Math.Max(raft.Term, 1);
        var mayLackWrites = MembershipRules.MayLackWrites(latest.Members, self);
        var revision = latest.Revision + (mayLackWrites ? RevisionBump.Of(latest.Revision, now) : 0);
        // The members are removed last, so that a start after a crash cannot omit the raise.
        var added = (mayLackWrites ? RaiseTo(revision) : []).Concat(Changes(own, others))
            .Select((change, i) => new Entry(last + (ulong)i + 1, term, change.Kind, change.Data))
            .ToArray();
        // Write in two steps, because the commit index must never cover entries that are not durable.
        Write(log, new HardState(term, hardState.Vote, last), added);
        var after = new HardState(term, hardState.Vote, last + (ulong)added.Length);
        Write(log, after, []);
        logger.NewClusterForced(
            identity.ClusterId.ToString("x"), self.ToString("x"),
            others.Length == 0 ? "none" : string.Join(", ", others.Select(member => $"{member.Name} {member.Id:x}".Trim())),
            last - Math.Min(last, hardState.Commit));
        if (mayLackWrites)
        {
            logger.RevisionRaised(latest.Revision, revision);
        }

        return (after, [.. entries, .. added]);
    }

    /// <summary>Skips the revisions of lost writes. The compaction makes clients that have seen such writes
    /// read everything again.</summary>
    private static IEnumerable<(EntryKind Kind, byte[] Data)> RaiseTo(long revision) =>
    [
        (EntryKind.Normal, CommandCodec.Encode(0, Command.NewRaiseRevision(revision), Caller.Node)),
        (EntryKind.Normal, CommandCodec.Encode(0, Command.NewCompact(revision), Caller.Node)),
    ];

    /// <summary>Changes one member at a time, so that each configuration follows from the previous one.</summary>
    private static IEnumerable<(EntryKind Kind, byte[] Data)> Changes(Member own, IEnumerable<Member> others)
    {
        if (own.IsLearner)
        {
            yield return Change(Command.NewMemberPromote(own.Id));
        }

        foreach (var other in others)
        {
            yield return Change(Command.NewMemberRemove(other.Id));
        }
    }

    private static (EntryKind Kind, byte[] Data) Change(Command command) =>
        (EntryKind.Configuration, ConfigurationCodec.Encode(CommandCodec.EncodeChange(0, command)));

    private static void Write(WriteAheadLog log, HardState hardState, Entry[] entries)
    {
        log.Append(new PersistBatch(
            0, FSharpValueOption<HardState>.NewValueSome(hardState), entries, null, true, []));
        log.Flush(sync: true);
    }
}
