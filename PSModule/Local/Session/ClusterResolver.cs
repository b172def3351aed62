using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Options;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

/// <summary>The cluster that the arguments of Connect-KvCluster mean.</summary>
/// <param name="Endpoints">Hosts or URLs, which may be lists with commas.</param>
/// <param name="AuthorityFile">The authorities, unless an argument names others.</param>
internal sealed record ClusterTarget(IReadOnlyList<string> Endpoints, string? AuthorityFile)
{
    /// <summary>Null if the endpoints were given directly.</summary>
    public ClusterProfile? Profile { get; init; }

    public string? Name { get; init; }

    /// <summary>True for a profile with TLS. It has no authority of its own if the system trusts the
    /// members' certificates.</summary>
    public bool RequiresTls => Profile is not null
        && (Profile.AuthorityFile is not null
            || Endpoints.Any(static url => url.StartsWith("https://", StringComparison.OrdinalIgnoreCase)));

    public static ClusterTarget Of(LocalAccess local) => new(local.ClientUrls, local.AuthorityFile);
}

/// <summary>Decides which cluster is meant, without using the network.</summary>
/// <param name="environment">Reads an environment variable; null if it is unset.</param>
/// <param name="find">Returns the cluster for a name or the path of a profile, or null.</param>
internal sealed class ClusterResolver(Func<string, string?> environment, Func<string, ClusterProfile?> find)
{
    /// <summary>Returns null if nothing names a cluster.</summary>
    /// <param name="name">The value of -Name.</param>
    /// <param name="given">The values of -Endpoint.</param>
    /// <param name="started">The local cluster that this session started last.</param>
    /// <exception cref="KvException">The name is unknown or ambiguous, or its profile is
    /// unreadable.</exception>
    public ClusterTarget? Resolve(string? name, IReadOnlyList<string> given, LocalAccess? started)
    {
        if (name is not null)
        {
            return Require(name, $"Cluster '{name}'");
        }

        if (given.Count == 1 && Known(given[0]) is { } known)
        {
            return known;
        }

        if (given.Count > 0)
        {
            return Hosts(given);
        }

        if (Variable("ETCDCTL_PROFILE") is { } profile)
        {
            return Require(profile, $"Cluster '{profile}' of ETCDCTL_PROFILE");
        }

        if (Variable("ETCDCTL_ENDPOINTS") is { } endpoints)
        {
            return Hosts([endpoints]);
        }

        // A CI system passes a variable that was never defined as empty text.
        if ((environment("ETCDCTL_PROFILE") ?? environment("ETCDCTL_ENDPOINTS")) is not null)
        {
            throw KvConnectionException.Invalid(
                KvErrorId.EndpointInvalid,
                "ETCDCTL_PROFILE or ETCDCTL_ENDPOINTS is set, but empty. Give it a value, or remove it.");
        }

        return started is null ? null : ClusterTarget.Of(started);
    }

    public ClusterTarget Hosts(IReadOnlyList<string> endpoints) => new(endpoints, Variable("ETCDCTL_CACERT"));

    private string? Variable(string name) => Variables.ValueOf(name, environment);

    private ClusterTarget? Known(string text)
    {
        var isPath = ClusterProfile.IsPath(text);
        if (!(isPath || ClusterProfile.IsName(text)) || find(text) is not { } profile)
        {
            return null;
        }

        return new(profile.Endpoints, profile.AuthorityFile)
        {
            Profile = profile,
            Name = isPath ? System.IO.Path.GetFileNameWithoutExtension(text) : text,
        };
    }

    private ClusterTarget Require(string name, string subject)
    {
        if (Known(name) is { } known)
        {
            return known;
        }

        throw new KvConnectionException(
            KvErrorId.EndpointInvalid,
            ErrorCategory.ObjectNotFound,
            $"{subject} was not found on this computer. Add its profile with Import-KvProfile.");
    }
}
