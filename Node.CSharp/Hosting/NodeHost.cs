using Kv.Common.Platform;
using Kv.Common.Recovery;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Startup;
using Kv.Node.Hosting.Commands;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Hosting;

/// <summary>Runs a node until it exits. Starts the storage, the peer port, the engine and the client port, and stops them in
/// reverse order. An error during the start is logged in one line, and the exit code is 1.</summary>
internal static class NodeHost
{
    /// <summary>Maximum time to wait for open calls during the shutdown.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    /// <summary>Minimum number of threads in the pool. The pool adds threads only after half a second without progress, and a few
    /// large or malicious requests can block two of them.</summary>
    private const int PoolThreadsMin = 8;

    /// <summary>Runs until one of the <see cref="StopSignals"/>, a fatal error, or the member's removal from
    /// its cluster.</summary>
    /// <returns>0 after a normal shutdown or, as in etcd, a removal; 1 if the node could not start or failed.</returns>
    public static async Task<int> RunAsync(LoadedOptions loaded)
    {
        using var stop = new StopSignals();
        return await RunAsync(loaded, stop);
    }

    /// <summary>Same as above, but the caller can also request the shutdown.</summary>
    /// <param name="onReady">Called when the node serves clients.</param>
    /// <param name="onFailure">Called with the reason if the exit code is 1.</param>
    public static async Task<int> RunAsync(LoadedOptions loaded, StopSignals stop, Action? onReady = null, Action<string>? onFailure = null)
    {
        // This changes the environment, which is safe only before other threads read it.
        var hasData = File.Exists(DataDirectory.Roster(loaded.Options));
        if (OperatingSystem.IsLinux() && NodeTls.CanHideSystemAuthorities(loaded.Options, hasData))
        {
            SystemAuthorities.Hide();
        }

        RuntimeSetup.LoadMethodNames();
        using var loggers = LoggerFactory.Create(logging => logging.AddNodeLog(loaded.Options));
        var logger = loggers.CreateLogger("Kv.Node");
        foreach (var warning in loaded.Warnings)
        {
            logger.ConfigurationWarning(warning);
        }

        logger.Starting(ProductVersion.Product, ProductVersion.Etcd);
        logger.ChangedSettings(EffectiveConfiguration.DescribeChanges(loaded.Options));
        logger.EffectiveConfiguration(EffectiveConfiguration.Describe(loaded.Options));
        stop.LogTo(logger);
        try
        {
            return await RunNodeAsync(loaded.Options, loggers, logger, stop, onReady, Fail);
        }
        catch (Exception error) when (StartFailure.Explain(error, loaded.Options) is { } reason)
        {
            return Fail(reason);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return 0;
        }

        int Fail(string reason)
        {
            logger.StartFailed(reason);
            onFailure?.Invoke(reason);
            return 1;
        }
    }

    /// <summary>Returns the client of a member that has no id yet.</summary>
    public static PeerClient NewSearch(NodeOptions options, NodeTls? tls) => new(new PeerOptions
    {
        MemberId = 0,
        ClusterId = 0,
        LocalAddress = options.PeerLocalAddress,
        Tls = tls?.Peers,
        WriteTimeout = options.PeerTimeout(options.RaftWriteTimeout),
    });

    /// <exception cref="DataDirectoryException">The node looks for its data in the wrong place.</exception>
    public static Joiner NewJoiner(NodeOptions options, PeerClient search, ILogger logger)
    {
        DataLocation.RequireMounted(options);
        return new Joiner(options, search, HostServices.OfProcess, logger)
        {
            Restore = (source, cluster) => RestoreCommand.ReadAsync(source, options, cluster, logger),
            BeforeJoining = cluster => DataLocation.RequireNoneElsewhere(options, cluster),
        };
    }

    private static async Task<int> RunNodeAsync(
        NodeOptions options, ILoggerFactory loggers, ILogger logger, StopSignals stop, Action? onReady,
        Func<string, int> fail)
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, PoolThreadsMin), completions);
        options = StorageTuning.Fit(options, DiskSpace.Of(options.DataDir));
        var metrics = NodeMetrics.OfProcess();
        using var tracing = Tracing.Start(options, metrics, logger);
        var inUse = new InUsePolicy(logger, stop.Token);
        var disk = new PhysicalDisk(syncs: !options.UnsafeNoFsync) { Retries = inUse.Retries };
        // Permissions and generated certificates would change the directory before the storage opens it.
        new StartInspection(options, disk).RequireUsable();
        foreach (var line in DirectoryPermissions.Restrict(options))
        {
            logger.DataDirectoryOpen(line);
        }

        var tls = NodeTls.Open(options, logger);
        using var tlsMonitor = new TlsMonitor(tls, metrics, TimeProvider.System, logger);
        foreach (var risk in tls.FindRisks(options))
        {
            logger.TlsInsecure(risk);
        }

        using var manager = new ServiceManager(onReady);
        await using var waiting = new WaitingPorts(options, tls, metrics, loggers);
        var storage = await OpenStorageAsync(options, disk, tls, waiting, manager, logger, stop.Token);
        inUse.EndStart();
        options = WithStoredName(options, storage);
        storage.Backup = OpenBackup(options.Backup);
        await using var node = new NodeParts(options, tls, storage, metrics, loggers);
        if (node.Engine.Joins.IsJoining)
        {
            RequireClientPorts(options);
        }

        await waiting.DisposeAsync();
        await node.StartPeersAsync(stop.Token);
        DataLocation.Watch(node.Engine.Context);
        JoinedIdentity.Store(node.Engine, disk);
        node.Engine.Start();
        await node.StartMonitoringAsync(stop.Token);
        if (options.Joins)
        {
            // A join can take any time, and may need machines that are started only after this one.
            manager.Ready(() => node.Engine.Context.Heartbeats.SinceLast);
            JoinedIdentity.WarnOfOtherCluster(node.Engine.Context, node.Search);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var serving = ServeAsync(node, options, manager, logger, end.Token);
        var ended = await Task.WhenAny(serving, node.Engine.Fault, node.Engine.Removed);
        if (ended == node.Engine.Removed)
        {
            if (options.Joins && await JoinedIdentity.FindReplacementAsync(node.Engine, node.Search, stop.Token) is { } replaced)
            {
                return fail(replaced);
            }

            logger.RemovedFromCluster(PeerHeaders.Hex(node.Engine.Context.MemberId), options.DataDir);
            if (options.Joins)
            {
                logger.HowToRejoin(DataDirectory.Describe(options));
            }

            await end.CancelAsync();
        }

        if (ended != node.Engine.Fault)
        {
            await serving;
        }

        if (node.Engine.Fault.IsCompleted)
        {
            var fault = await node.Engine.Fault;
            if (fault is OutdatedDataException outdated)
            {
                new Markers(disk, options).Outdated.Write(outdated.Message);
            }

            return fail(fault is DamagedValueException ? StartFailure.Explain(fault, options)! : fault.Message);
        }

        logger.Stopping();
        manager.Stopping();
        using var drain = new CancellationTokenSource(DrainTime);
        await node.Engine.Transfer.HandOverAsync();
        await node.StopClientsAsync(drain.Token);
        await node.StopMonitoringAsync(drain.Token);
        await (node.Engine.Backups?.FinishAsync() ?? Task.CompletedTask);
        await node.StopPeersAsync(drain.Token);
        await node.Engine.DisposeAsync();
        logger.Stopped();
        return 0;
    }

    /// <summary>A member without --name keeps its name, also after its address has changed, or after the
    /// discovery token has been removed from its settings.</summary>
    private static NodeOptions WithStoredName(NodeOptions options, NodeStorage storage)
    {
        var stored = storage.State.Members.FirstOrDefault(member => member.Id == storage.Identity.MemberId);
        return !options.IsNameGiven && stored?.Name is { Length: > 0 } name
            ? options with { Name = name }
            : options;
    }

    /// <summary>A joining node opens these ports only as a voter. A failure at that point could cost the cluster its quorum.</summary>
    private static void RequireClientPorts(NodeOptions options)
    {
        foreach (var url in options.ListenClientUrls.Concat(options.ListenClientHttpUrls))
        {
            if (NodeChecks.Listen(url, options) is { Grade: CheckGrade.Failed } failure)
            {
                throw new IOException($"cannot {failure.What}: {failure.Text}");
            }
        }
    }

    /// <exception cref="OptionsException">The destination or the key file is invalid.</exception>
    private static IBackupStore? OpenBackup(BackupOptions options)
    {
        try
        {
            return options.To.Length > 0 ? BackupStores.Open(options.To, options.KeyFile) : null;
        }
        catch (FormatException problem)
        {
            throw new OptionsException($"invalid value for --backup-to or --backup-key-file: {problem.Message}");
        }
    }

    private static async Task<NodeStorage> OpenStorageAsync(
        NodeOptions options, IDisk disk, NodeTls tls, WaitingPorts waiting, ServiceManager manager, ILogger logger, CancellationToken token)
    {
        using var search = NewSearch(options, tls);
        return await NodeStorage.OpenAsync(
            options, search, disk, HostServices.OfProcess, logger, token, WalOptions.Of(options.Tuning), ValueOptions.Of(options.Tuning),
            options.Joins ? JoinAsync : null);

        async Task<MemberOrigin> JoinAsync(IDisk locked, CancellationToken stop)
        {
            // Report invalid settings now, instead of after a member has been added for this node.
            OpenBackup(options.Backup)?.Dispose();
            LogOutputs.Check(options);
            RequireClientPorts(options);
            var joiner = NewJoiner(options, search, logger);
            await waiting.OpenAsync(joiner, stop);
            manager.Ready(static () => TimeSpan.Zero);
            return await joiner.WaitAsync(locked, stop);
        }
    }

    /// <summary>Serves until the token is cancelled.</summary>
    private static async Task ServeAsync(
        NodeParts node, NodeOptions options, ServiceManager manager, ILogger logger, CancellationToken stop)
    {
        try
        {
            await node.Engine.PublishAsync(stop);
            await PasswordReset.CompleteAsync(node.Engine.Store, options, logger, stop);
            await node.Engine.Corruption.RequireSoundAsync(stop);
            // This waits for a collection in the background. Loading a large store has promoted most objects anyway.
            if (HeapGuard.IsQuickToCollect(node.Engine.Store.State.MemoryBytes))
            {
                RuntimeSetup.PromoteObjects();
            }

            await node.StartClientsAsync(stop);
            ThreadLimit.Apply();
            logger.Ready(node.ClientAddresses);
            manager.Ready(() => node.Engine.Context.Heartbeats.SinceLast);
            // Opening the client port leaves further objects.
            if (!RuntimeSetup.IsNative)
            {
                RuntimeSetup.PromoteObjects();
            }

            await MemoryReturn.RunAsync(
                () => node.Engine.Store.State.MemoryBytes, options.ElectionTimeout / 3, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // A normal shutdown.
        }
    }
}
