// Finds clusters by name: the profiles on this computer, and local clusters.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Options;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class KnownClusters
{
    public static string[] Names(KvSession session) => Guard(() =>
        Stored()
            .Union(Local(session).Select(static cluster => cluster.Name))
            .OrderBy(static name => name, StringComparer.OrdinalIgnoreCase)
            .ToArray());

    /// <exception cref="KvException">Several clusters have this name, or the profile is unreadable.</exception>
    public static ClusterProfile? Find(KvSession session, string name) => Guard(() =>
    {
        var found = Local(session).Where(cluster => cluster.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(static cluster => new ClusterProfile([.. cluster.Access.ClientUrls], null, cluster.Access.AuthorityFile))
            .ToList();
        // A local cluster may also have been imported.
        if (ClusterProfile.Find(name) is { } profile && !found.Exists(local => local.Endpoints.Intersect(profile.Endpoints).Any()))
        {
            found.Add(profile);
        }

        return found.Count < 2 ? found.FirstOrDefault() : throw KvConnectionException.Invalid(
            KvErrorId.ClusterMismatch,
            $"Several clusters are named '{name}', at {string.Join(" and ", found.Select(static one => one.Endpoints.FirstOrDefault()))}. "
            + $"Pipe the nodes of a local one from Get-KvNode, or specify the file of a profile in {Path.Combine(ClusterStore.Home(), ClusterProfile.FolderName)}.");
    });

    /// <summary>Returns the name of the local cluster or the profile to which a connection leads, or
    /// null.</summary>
    public static string? NameOf(KvSession session, KvConnection connection)
    {
        return Attempt(() => Local(session).FirstOrDefault(cluster => cluster.IsReachedBy(connection))?.Name)
            ?? Attempt(Stored)?.FirstOrDefault(name => Attempt(() => ClusterProfile.Find(name)) is { } profile
                && connection.Client.Cluster.IsOrWas(profile.ClusterId ?? connection.ClusterId)
                && profile.Endpoints.Intersect(connection.Endpoint).Any());

        static T? Attempt<T>(Func<T?> read)
            where T : class
        {
            try
            {
                return Guard(read);
            }
            catch (KvException)
            {
                // The damaged files of another cluster must not prevent a connection.
                return null;
            }
        }
    }

    /// <summary>Returns the id in the stored profile of this name, if that profile has one of these
    /// endpoints.</summary>
    /// <exception cref="KvException">The profile is unreadable or invalid.</exception>
    public static ulong? IdOf(string name, string[] endpoints) => Guard(() =>
        ClusterProfile.Find(name) is { } profile && profile.Endpoints.Intersect(endpoints).Any()
            ? profile.ClusterId
            : null);

    /// <exception cref="KvException">The file is unreadable or invalid.</exception>
    public static ClusterProfile Read(string path) => Guard(() => ClusterProfile.Read(path));

    private static string[] Stored()
    {
        var folder = Path.Combine(ClusterStore.Home(), ClusterProfile.FolderName);
        return [.. (Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
            .Where(static one => File.Exists(Path.Combine(one, ClusterProfile.FileName))
                || File.Exists(Path.Combine(one, ClusterProfile.MembersName)))
            .Select(Path.GetFileName)];
    }

    private static IEnumerable<LocalCluster> Local(KvSession session) => ClusterProfile.Home is null ? [] : ClusterStore.Clusters(session, null);

    private static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KvNodeException(KvErrorId.FileFailed, ErrorCategory.ReadError, exception.Message, exception);
        }
    }
}
