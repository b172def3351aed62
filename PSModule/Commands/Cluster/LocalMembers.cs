// Lists and changes the members of a running local cluster.

using System;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

internal sealed class LocalMembers : IDisposable
{
    private const string Waiting = "Waiting until all members have been connected for a few seconds";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly KvCommandBase _command;
    private readonly LocalCluster _cluster;
    private readonly KvClient _client;
    private readonly bool _ownsClient;

    /// <summary>Without a connection, uses the default one if it belongs to this cluster, otherwise a temporary one.</summary>
    public LocalMembers(KvCommandBase command, LocalCluster cluster, KvConnection? connection)
    {
        connection ??= KvSession.Current?.Default is { } known && cluster.IsReachedBy(known) ? known : null;
        _command = command;
        _cluster = cluster;
        _client = connection?.Client ?? new KvClient(cluster.Access.ClientOptions());
        _ownsClient = connection is null;
    }

    public void Dispose()
    {
        if (_ownsClient)
        {
            _client.Dispose();
        }
    }

    /// <summary>Returns the current members, as confirmed by a majority.</summary>
    /// <exception cref="KvException">The request failed, or the connection belongs to another cluster.</exception>
    public ListedMember[] List()
    {
        var members = _command.Wait(_client.CurrentMembersAsync(NewCall())).Members;
        return _cluster.Nodes().Select(static n => n.PeerUrl).Intersect(members.SelectMany(static m => m.PeerUrls ?? [])).Any()
            ? members
            : throw new KvConnectionException(
                KvErrorId.ClusterMismatch, ErrorCategory.InvalidArgument, $"The connection does not belong to the cluster {_cluster.Name}.");
    }

    /// <summary>Sends a change, and repeats it while the cluster refuses it as unhealthy.</summary>
    public void Change<T>(string activity, int timeoutSeconds, Func<KvClient, KvCall, Task<T>> send)
    {
        using var progress = new ProgressBar(_command, activity, 0);
        var elapsed = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                _command.Wait(send(_client, NewCall()));
                return;
            }
            catch (KvRequestException failure) when (failure.Code == KvStatusCode.Unavailable && elapsed.Elapsed.TotalSeconds < timeoutSeconds)
            {
                _command.WriteVerbose(Waiting + ".");
                progress.Show(Waiting);
                _command.Pause(PollInterval);
            }
        }
    }

    private KvCall NewCall() => new(_client.Options.OperationTimeout, _command.Stop);
}
