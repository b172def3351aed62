// Requests the status of all members in parallel, so that an unreachable one does not delay the others.

using System;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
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
        var asked = members.Select(m => AskAsync(client, m, Array.Find(joins, j => j.Id == m.Id), call));
        await Task.WhenAll(asked).ConfigureAwait(false);
        // The member with the highest term has the newest information about the leader.
        var leader = members.Where(static m => m.Status == KvMemberStatus.Online)
            .OrderByDescending(static m => m.RaftTerm)
            .FirstOrDefault()?.Report!.Leader;
        foreach (var member in members)
        {
            // Followers still name a leader that has failed, until their election timeout.
            member.IsNamedAsLeader = member.Id == leader;
            member.IsLeader = member.IsNamedAsLeader && member.Report?.Leader == leader;
        }

        return members;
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

    private static async Task AskAsync(KvClient client, KvMember member, MemberJoin? join, KvCall call)
    {
        if (join is not null)
        {
            // Its client port opens after the promotion.
            member.Status = KvMemberStatus.Joining;
            (member.JoinStage, member.EntriesBehind) = (join.Stage, join.EntriesBehind);
            return;
        }

        if (member.ClientUrl.Length == 0)
        {
            member.Status = KvMemberStatus.NotStarted;
            member.Problem = ["The member was added, but has never been started."];
            return;
        }

        try
        {
            var status = await AtAsync(member, url => client.StatusAsync(url, call)).ConfigureAwait(false);
            var problems = status.Verdict is { } verdict ? verdict.Problems : status.Errors;
            member.Report = status;
            member.Status = status.Leader == 0 ? KvMemberStatus.NoLeader : KvMemberStatus.Online;
            member.Problem = Array.ConvertAll(problems ?? [], static problem => problem.Trim());
        }
        catch (KvException failure)
        {
            if (failure.ErrorId == KvErrorId.LoginNotProtected)
            {
                call.Warn(failure.Message);
            }

            member.Status = KvMemberStatus.Unreachable;
            member.Problem = [failure.Message];
        }
    }
}
