using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Waits until a cluster is healthy.</summary>
[Cmdlet(VerbsLifecycle.Wait, "KvCluster", DefaultParameterSetName = nameof(InputObject))]
[OutputType(typeof(KvClusterStatus))]
public sealed class WaitKvClusterCommand : KvCommandBase
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(5);

    private readonly List<KvNode> _nodes = [];
    private bool _hasWaited;

    /// <summary>Nodes of the cluster. Without nodes and -Connection, the cmdlet uses the local cluster most recently started in
    /// this session if it is in a pipeline, otherwise the default connection.</summary>
    [Parameter(ParameterSetName = nameof(InputObject), ValueFromPipeline = true)]
    [NotUnset]
    public KvNode[] InputObject { get; set; } = [];

    /// <summary>A connection to the cluster.</summary>
    [Parameter(ParameterSetName = nameof(InputObject))]
    [Parameter(ParameterSetName = nameof(Connection), Mandatory = true, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    [ConnectionTransformation]
    [ConnectionName]
    public KvConnection? Connection { get; set; }

    /// <summary>The seconds to wait.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 60;

    private protected override void ProcessItem()
    {
        _nodes.AddRange(InputObject);
        if (Connection is not null && _nodes.Count == 0)
        {
            _hasWaited = true;
            Await(Connection);
        }
    }

    private protected override void EndCommand()
    {
        if (_hasWaited && _nodes.Count == 0)
        {
            return;
        }

        var connection = Connection ?? (_nodes.Count > 0 || MyInvocation.ExpectingInput ? null : Session.Default);
        var local = _nodes.Count > 0
            ? new LocalAccess([.. _nodes.Select(static n => n.ClientUrl)], _nodes[0].CACertificateFile)
            : Session.LastStarted;
        if (connection is null && local is null)
        {
            End(
                new KvConnectionException(
                    KvErrorId.NotConnected, ErrorCategory.ConnectionError, "No cluster was specified.")
                {
                    EndsCommand = true,
                    RecommendedAction = "Pipe nodes to the cmdlet, start a cluster, or connect to one.",
                },
                null);
        }

        using var own = connection is null
            ? new KvConnection(new KvClient(local!.ClientOptions()), null)
            : null;
        Await(connection ?? own!);
    }

    private void Await(KvConnection connection)
    {
        using var progress = new ProgressBar(this, "Waiting for the cluster", 0);
        var elapsed = Stopwatch.StartNew();
        var last = "no member responded";
        while (elapsed.Elapsed.TotalSeconds < TimeoutSec)
        {
            try
            {
                var call = new KvCall(AskLimit, Stop);
                var status = Wait(GetKvClusterStatusCommand.ReadAsync(connection, connection.Client, call));
                if (status.Health == KvHealth.Healthy)
                {
                    WriteObject(status);
                    return;
                }

                last = FormattableString.Invariant($"its state is {status.Health}, with {status.Online} of {status.Member.Length} members online")
                    + string.Concat(status.Problem.Select(static problem => $"; {problem}"));
            }
            catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
            {
                last = failure.Message;
            }

            progress.Show(last);
            Pause(PollInterval);
        }

        Report(
            new KvTimeoutException(FormattableString.Invariant($"The cluster did not become healthy within {TimeoutSec} s: {last}.")),
            connection.Endpoint);
    }
}
