using Kv.Node.Diagnostics;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Recording;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine;

/// <summary>The identity, settings and services shared by all components of the engine.</summary>
/// <param name="OnFault">Stops the node after a fatal error.</param>
/// <param name="Stopping">Cancelled when the node stops.</param>
internal sealed record NodeContext(
    ulong MemberId, ulong ClusterId, NodeOptions Options, HostServices Host, NodeMetrics Metrics, ILogger Logger, Action<Exception> OnFault,
    CancellationToken Stopping)
{
    public TimeProvider Clock => Host.Clock;

    /// <summary>The clusters that this one replaces. After an interrupted repair, a member has the settings
    /// of a successor but still the old data, so its own cluster and all later ones do not count.</summary>
    public IReadOnlyList<ulong> ReplacedClusters =>
        [.. Options.ReplacesClusters.TakeWhile(id => id != ClusterId)];

    public IClusterPolicy Policy { get; } = new ClusterPolicy();

    public DateTimeOffset StartedAt { get; } = Host.Clock.GetUtcNow();

    /// <summary>Maximum duration of a request: 5 s plus two election timeouts, as in etcd.</summary>
    public TimeSpan RequestTimeout { get; } = TimeSpan.FromSeconds(5) + (Options.ElectionTimeout * 2);

    public EngineTimers Timers { get; } = new(Host.Clock, Options.HeartbeatInterval, OnFault);

    public HeartbeatWatch Heartbeats { get; } = new(Host.Clock, Options.HeartbeatInterval);

    public Arrivals Arrivals { get; } = new(Host.Clock);

    public StatusWarnings Warnings { get; } = new();

    /// <summary>Records the inputs of the Raft loop; null if recording is disabled.</summary>
    public Recorder? Recorder { get; init; }

    /// <summary>Notes when log entries are written; null without backups.</summary>
    public AppendTimes? AppendTimes { get; init; }

    /// <summary>Returns a token that is cancelled with the caller's token, when the node stops, or after the request
    /// timeout.</summary>
    public BoundedToken BoundedBy(CallToken token) => new(Clock, RequestTimeout, token, Stopping);

    public FaultBarrier NewBarrier(string component) => new(component, Metrics, Clock, Logger);

    /// <summary>Starts work in the background. The node stops if it fails.</summary>
    public Task RunInBackground(Action work) => RunInBackground(() =>
    {
        work();
        return Task.CompletedTask;
    });

    /// <inheritdoc cref="RunInBackground(Action)"/>
    public Task RunInBackground(Func<Task> work) => Host.Threads.Run(async () =>
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // It was pausing, or waiting for another member.
        }
        catch (Exception fault)
        {
            OnFault(fault);
        }
    });

    /// <summary>Waits for a heartbeat interval before something is tried again.</summary>
    public Task PauseAsync(CancellationToken token) => Task.Delay(Options.HeartbeatInterval, Clock, token);
}
