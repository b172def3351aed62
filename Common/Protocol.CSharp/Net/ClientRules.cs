// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Linq;

namespace Kv.Node.Net;

/// <summary>The decisions that all clients share. etcd's status codes vary between calls and releases, so
/// only the text of an error counts.</summary>
internal static class ClientRules
{
    /// <summary>Maximum logins for one call. A new token is also refused if users or roles change right after
    /// the login.</summary>
    public const int LoginsMax = 3;

    /// <summary>The token has expired, the member has restarted, users or roles have changed, or
    /// authentication has been enabled.</summary>
    public static bool NeedsLogin(string error) =>
        Has(error, "invalid auth token", "revision of auth store is old", "user name is empty");

    /// <summary>The member rejects all such calls before it runs them, but another may serve them.</summary>
    public static bool IsWrongMember(string error) =>
        Has(error, "rpc not supported for learner", "etcdserver: corrupt cluster") || IsDiskFull(error);

    /// <summary>The member rejects calls before it runs them, until its own disk has room again. This differs
    /// from "database space exceeded", which concerns the cluster, and which etcd may return after it has
    /// applied the write.</summary>
    public static bool IsDiskFull(string error) => Has(error, "etcdserver: this member's disk is full");

    /// <summary>The time between two renewals of a lease.</summary>
    public static TimeSpan RenewalInterval(TimeSpan timeToLive) => TimeSpan.FromTicks(timeToLive.Ticks / 3);

    /// <summary>How long a client relies on a renewal, from the moment that it was sent. The rest of the time
    /// to live covers clock drift and the time to stop.</summary>
    public static TimeSpan SafeLife(TimeSpan timeToLive) => TimeSpan.FromTicks(timeToLive.Ticks / 10 * 9);

    /// <summary>Returns the revision at which a watch resumes after a response.</summary>
    /// <param name="start">The revision at which it would have resumed before; 0 for a new watch.</param>
    /// <param name="lastEvent">The revision of the response's last event, if it has any.</param>
    /// <param name="isCreated">Whether the response only confirms the watch.</param>
    /// <param name="header">The revision in the response's header.</param>
    public static long ResumeRevision(long start, long? lastEvent, bool isCreated, long header)
    {
        if (lastEvent is { } revision)
        {
            return revision + 1;
        }

        // A new watch starts after this revision, and a progress notification promises all events up to it.
        return isCreated && start != 0 ? start : Math.Max(start, header + 1);
    }

    private static bool Has(string error, params string[] parts) => parts.Any(error.Contains);
}
