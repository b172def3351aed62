using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>A connection to a cluster. It has no permanent socket; disconnecting only prevents further use.</summary>
public sealed class KvConnection : IDisposable
{
    private static readonly ConditionalWeakTable<KvClient, WeakReference<KvConnection>> ByClient = new();
    private static int _lastId;
    private volatile bool _isClosed;
    private volatile MemberUrls? _members;

    internal KvConnection(KvClient client, StatusResponse? status)
    {
        Client = client;
        Id = Interlocked.Increment(ref _lastId);
        FirstHexClusterId = HexClusterId;
        ServerVersion = status?.Version;
        Release = status?.KvVersion ?? ServerVersion;
        ConnectedAt = DateTime.Now;
        ByClient.Add(client, new(this));
    }

    /// <summary>A number that is unique in this process.</summary>
    public int Id { get; }

    /// <summary>The endpoints in their original order. With a profile, or after a restore, they follow the
    /// changes of the members.</summary>
    public string[] Endpoint => Client.Endpoints.Listed;

    /// <summary>The file with the certificate authorities that the connection trusts, or null.</summary>
    public string? CACertificateFile => Client.Options.AuthorityFile;

    /// <summary>The preferred endpoint: the last one that worked.</summary>
    public string CurrentEndpoint => Client.Current.Text;

    /// <summary>The name of the local cluster or of the profile, or null. -Connection accepts it.</summary>
    public string? ClusterName { get; internal set; }

    /// <summary>The id of the cluster. After a restore, it changes with the next call.</summary>
    public ulong ClusterId => Client.Cluster.Id;

    /// <summary>The id of the cluster in hexadecimal, as etcdctl shows it.</summary>
    public string HexClusterId => ClusterId.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>The release of etcd that the first responding server runs, or is compatible with.</summary>
    public string? ServerVersion { get; }

    /// <summary>The version of Kv on that server. For etcd, the same as ServerVersion.</summary>
    public string? Release { get; }

    /// <summary>The user that the connection logs in as, or null.</summary>
    public string? UserName => Client.Options.UserName;

    /// <summary>The domain account of the login, such as anna@CORP.EXAMPLE, or null.</summary>
    public string? Principal => Client.Options.Identity?.Account?.Principal;

    /// <summary>The time when the connection was opened.</summary>
    public DateTime ConnectedAt { get; }

    /// <summary>The time limit of an operation; -TimeoutSec of a cmdlet overrides it.</summary>
    public TimeSpan OperationTimeout => Client.Options.OperationTimeout;

    /// <summary>True until the connection is closed.</summary>
    public bool IsOpen => !_isClosed;

    internal KvClient Client { get; }

    /// <summary>The id at the time of connecting. Paths contain it, so it does not change with a
    /// restore.</summary>
    internal string FirstHexClusterId { get; }

    private string[] Urls => Client.Endpoints.All;

    private string? Login => UserName ?? Client.Options.ClientIdentity?.Certificate.Subject;

    /// <summary>Closes the connection. Requests in progress fail.</summary>
    public void Dispose()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            Client.Dispose();
        }
    }

    /// <summary>The cluster's name if it has one, the endpoint in use, and the cluster's id.</summary>
    public override string ToString() =>
        $"{(ClusterName is null ? null : ClusterName + " at ")}{CurrentEndpoint} (cluster {HexClusterId})";

    /// <summary>The id alone proves nothing: all single nodes with default settings have the same.</summary>
    internal bool HasSameCluster(KvConnection other) =>
        other == this
        || (HasSameId(other) && (Overlap(Urls, other.Urls) || Lists(other.Urls) || other.Lists(Urls)));

    /// <summary>True if the connection leads to the cluster that had this id at these endpoints, or to its
    /// successor.</summary>
    internal bool LeadsTo(ulong id, string[] endpoints) =>
        Client.Cluster.IsOrWas(id) && (Overlap(Urls, endpoints) || Lists(endpoints));

    /// <summary>True if the client belongs to a connection to this cluster.</summary>
    internal bool HasSameCluster(KvClient client) =>
        ByClient.TryGetValue(client, out var reference)
        && reference.TryGetTarget(out var other)
        && HasSameCluster(other);

    /// <summary>True if the ids are equal, or differ only because one connection has not noticed a
    /// restore.</summary>
    internal bool HasSameId(KvConnection other) =>
        other.ClusterId == ClusterId
        || (Client.Cluster.IsOrWas(other.ClusterId) && other.HasLeftItsCluster())
        || (other.Client.Cluster.IsOrWas(ClusterId) && HasLeftItsCluster());

    /// <summary>True if both connect the same user to the same endpoints.</summary>
    internal bool Repeats(KvConnection other) =>
        (other.ClusterName, other.Login) == (ClusterName, Login)
        && (Client.Cluster.IsOrWas(other.ClusterId) || other.Client.Cluster.IsOrWas(ClusterId))
        && new HashSet<string>(Endpoint).SetEquals(other.Endpoint);

    private static bool Overlap(string[] urls, string[] others)
    {
        return urls.Select(Address).Intersect(others.Select(Address)).Any();

        static string Address(string url) => url.Replace("//localhost:", "//127.0.0.1:");
    }

    /// <summary>False if the connection may still lead to a revived old cluster, which must not be confused
    /// with its successor.</summary>
    private bool HasLeftItsCluster()
    {
        var before = ClusterId;
        return !IsOpen || (ReadMembers() is not null && ClusterId != before);
    }

    /// <summary>True if the cluster's members have an endpoint of this connection and one of the others.
    /// False if it cannot be determined.</summary>
    private bool Lists(string[] others) =>
        (_members?.ClusterId != ClusterId && IsOpen ? ReadMembers() : _members) is { Urls: var urls }
        && Overlap(urls, Urls)
        && Overlap(urls, others);

    private MemberUrls? ReadMembers()
    {
        try
        {
            var call = new KvCall(OperationTimeout, CancellationToken.None);
            var members = Client.MemberListAsync(call).GetAwaiter().GetResult().Members;
            return _members = new(ClusterId, [.. members.SelectMany(static m => m.ClientUrls ?? [])]);
        }
        catch (KvException)
        {
            return null;
        }
    }

    private sealed record MemberUrls(ulong ClusterId, string[] Urls);
}
