using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Lets commands with sessions to different machines take turns. It is a lease with a fixed id,
/// which only one client can get. So it needs no key, and changes no revision.</summary>
internal sealed class ClusterLock(KvClient client, LeaseKeeper keeper) : IDisposable
{
    /// <summary>"KvDeploy" in ASCII.</summary>
    private const long LeaseId = 0x4B76_4465_706C_6F79;

    /// <summary>If a command is killed, its machine still has this long to stop the member.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Waits for the lock. Returns null, with a warning about the hosts without a session, if the
    /// cluster grants no lease: an update may be the way out of that.</summary>
    public static ClusterLock? Take(Fleet fleet, ClusterFacts facts, IEnumerable<string> unlocked)
    {
        // The command's own members will restart, and may have the JSON API turned off.
        var endpoints = facts.Members.Where(member => facts.ProblemOf(member.Address) is null)
            .OrderBy(member => facts.Hosts.Contains(member.Address))
            .Select(member => member.ClientUrl).OfType<string>().DefaultIfEmpty(facts.Current[0].Endpoint);
        var client = fleet.AccessTo(facts.Ready.FirstOrDefault() ?? facts.Current[0]).Connect(endpoints);
        try
        {
            return new(client, WaitForLease(fleet, client));
        }
        catch (KvException failure)
        {
            client.Dispose();
            Require.That(
                !IsTaken(failure),
                $"Another command is still changing cluster '{fleet.Name}'. Run this one again later.");
            if (failure.Code is not (KvStatusCode.ResourceExhausted or KvStatusCode.Unimplemented))
            {
                throw;
            }

            fleet.Console.Warn($"The cluster cannot be locked ({failure.Message.TrimEnd('.')}). Make sure "
                + $"that nobody restarts {unlocked.Names()} now.");
            return null;
        }
    }

    public void Dispose()
    {
        try
        {
            // A late or repeated request could revoke the lease of the next command.
            if (!keeper.HasEnded)
            {
                var call = new KvCall(TimeSpan.FromSeconds(5), CancellationToken.None);
                client.LeaseRevokeAsync(LeaseId, call).GetAwaiter().GetResult();
            }
        }
        catch (KvException)
        {
            // The lease expires.
        }
        finally
        {
            keeper.End(null);
            client.Dispose();
        }
    }

    private static bool IsTaken(KvException failure) => failure.Code == KvStatusCode.FailedPrecondition;

    private static LeaseKeeper WaitForLease(Fleet fleet, KvClient client)
    {
        for (var elapsed = Stopwatch.StartNew(); ; fleet.Console.Pause(TimeSpan.FromSeconds(1)))
        {
            try
            {
                var call = new KvCall(RequestTimeout, fleet.Console.Stop);
                return fleet.Console.Await(
                    LeaseKeeper.GrantAsync(client.Core, Durations.WholeSeconds(Life), call, LeaseId));
            }
            catch (KvException failure) when (elapsed.Elapsed < fleet.Timeout
                && (IsTaken(failure) || failure is KvConnectionException or KvTimeoutException))
            {
                fleet.Console.Show("Waiting for another command that changes the cluster");
            }
        }
    }
}
