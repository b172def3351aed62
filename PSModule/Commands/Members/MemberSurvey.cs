// Requests the status of all members in parallel, so that an unreachable one does not delay the others.

using System;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

internal static class MemberSurvey
{
    /// <summary>Gets the members without their status.</summary>
    public static async Task<KvMember[]> ListAsync(KvClient client, KvCall call) =>
        [.. (await client.MemberListAsync(call).ConfigureAwait(false)).Members.Select(m => new KvMember(m))];

    /// <summary>Gets the members with their status.</summary>
    public static async Task<KvMember[]> AskAsync(KvClient client, KvCall call)
    {
        var members = await ListAsync(client, call).ConfigureAwait(false);
        var joins = members.Any(static m => m.IsLearner) ? await client.JoinsAsync(call).ConfigureAwait(false) : [];
        var known = await Task.WhenAll(members.Select(m => AskAsync(client, m, Array.Find(joins, join => join.Id == m.Id), call))).ConfigureAwait(false);

        // The member with the highest term has the newest information about the leader.
        var leader = known.Where(static k => k.Status is { Leader: not 0 })
            .OrderByDescending(static k => k.Status!.RaftTerm)
            .Select(static k => k.Status!.Leader)
            .FirstOrDefault();
        foreach (var (member, status) in known)
        {
            // Followers still name a leader that has failed, until their election timeout.
            member.IsNamedAsLeader = leader != 0 && member.Id == leader;
            member.IsLeader = member.IsNamedAsLeader && status?.Leader == leader;
        }

        return Array.ConvertAll(known, static k => k.Member);
    }

    /// <summary>Also gets the version of each kvnode, for which etcd's status has no field.</summary>
    public static async Task<KvMember[]> AskWithVersionsAsync(KvClient client, KvCall call)
    {
        var members = await AskAsync(client, call).ConfigureAwait(false);
        await Task.WhenAll(members.Where(static m => m.ServerVersion is not null).Select(async member =>
        {
            try
            {
                member.KvVersion = await AtAsync(member, endpoint => client.KvVersionAsync(endpoint, call)).ConfigureAwait(false);
            }
            catch (KvException failure)
            {
                call.Verbose($"The Kv version of {member} is unknown: {failure.Message}");
            }
        })).ConfigureAwait(false);
        return members;
    }

    /// <summary>Sends a request to one member, trying its client URLs until one responds.</summary>
    /// <exception cref="KvConnectionException">The member has no client URLs, or none responded.</exception>
    public static async Task<T> AtAsync<T>(KvMember member, Func<KvEndpoint, Task<T>> ask)
    {
        KvException? last = null;
        foreach (var url in member.ClientUrl)
        {
            try
            {
                return await ask(KvEndpoint.Parse(url)).ConfigureAwait(false);
            }
            catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
            {
                // The client has already reported this failure on the verbose stream. Try the next URL.
                last = failure;
            }
        }

        throw last ?? new KvConnectionException(
            KvErrorId.EndpointUnavailable, System.Management.Automation.ErrorCategory.ConnectionError, $"The member {member} has not been started.");
    }

    private static async Task<(KvMember Member, StatusResponse? Status)> AskAsync(
        KvClient client, KvMember known, MemberJoin? join, KvCall call)
    {
        if (join is not null)
        {
            // Its client port opens after the promotion.
            (known.Status, known.JoinStage, known.EntriesBehind) = (KvMemberStatus.Joining, join.Stage, join.EntriesBehind);
            return (known, null);
        }

        if (known.ClientUrl.Length == 0)
        {
            known.Status = KvMemberStatus.NotStarted;
            known.Problem = ["The member was added, but has never been started."];
            return (known, null);
        }

        try
        {
            var status = await AtAsync(known, endpoint => client.StatusAsync(endpoint, call)).ConfigureAwait(false);
            Describe(known, status);
            return (known, status);
        }
        catch (KvException failure)
        {
            if (failure.ErrorId == KvErrorId.LoginNotProtected)
            {
                call.Warn(failure.Message);
            }

            known.Status = KvMemberStatus.Unreachable;
            known.Problem = [failure.Message];
            return (known, null);
        }
    }

    private static void Describe(KvMember member, StatusResponse status)
    {
        member.Status = status.Leader == 0 ? KvMemberStatus.NoLeader : KvMemberStatus.Online;
        var problems = status.Verdict is { } verdict ? verdict.Problems : status.Errors;
        member.Problem = Array.ConvertAll(problems ?? [], static problem => problem.Trim());
        member.Warnings = status.Warnings ?? [];
        member.ReplacedClusters = status.ReplacedClusters;
        member.ServerVersion = status.Version;
        member.LeaderPriority = status.LeaderPriority;
        member.DbSize = status.DbSize;
        member.RaftTerm = status.RaftTerm;
        member.RaftIndex = status.RaftIndex;
        member.RaftAppliedIndex = status.RaftAppliedIndex;
        member.EqualToEtcdAt = status.EqualToEtcdAt;
    }
}
