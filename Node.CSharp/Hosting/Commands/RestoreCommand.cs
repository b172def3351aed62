using Kv.Common.Options;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Joining;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Values;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot restore</c>: creates the data directory for a member of a new cluster. Run it for each member with
/// the same file and cluster flags: all members then start with the same state at the same log index, and the cluster continues
/// from the snapshot.</summary>
internal sealed class RestoreCommand
{
    private const string Summary = """
        Creates the data directory for a member of a new cluster from a snapshot of kvnode or etcd. For a
        cluster of several members, restore the same file for each member, with the same --initial-cluster
        and token, but its own --name and --initial-advertise-peer-urls. Then start each member with these
        flags. The restores of several members also need the same --bump-time.
        Keys, leases, users and alarms are kept; the members are those in --initial-cluster.
        The revision is raised and the history is compacted, so that no revision is used twice.
        With --from, restores any point in time from a backup made with --backup-to, including users.
        """;

    /// <summary>Leaves half of all revisions for the writes of the new cluster.</summary>
    public static readonly long BumpMax = StateImport.RevisionMax / 2;

    private NodeOptions _options = new() { DataDir = "" };
    private bool _skipsHashCheck;
    private bool? _marksCompacted;
    private bool _isOptional;
    private long? _bump;
    private DateTimeOffset? _bumpTime;
    private readonly BackupSource _backup = new();
    private readonly DataKeyFlags _dataKeys = new();
    private readonly List<string> _warnings = [];

    private RestoreCommand()
    {
    }

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="DataDirectoryException">The data directory is in use, or the file is incomplete.</exception>
    /// <exception cref="StorageException">The file is damaged, or the disk failed.</exception>
    /// <exception cref="IOException">The backup cannot be read, or does not contain the point in time.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var command = new RestoreCommand();
        var syntax = command.Syntax();
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        if (command._backup.IsGiven && path.Length > 0)
        {
            throw new OptionsException($"{path} and --from cannot be used together");
        }

        if (!command._backup.IsGiven && path.Length == 0)
        {
            throw new OptionsException("kvnode snapshot restore requires a file, or a backup with --from");
        }

        if (!command._backup.IsGiven && command._backup.HasFlags)
        {
            throw new OptionsException("--allow-partial, --at, --revision, --list, --to-file and --backup-key-file require --from");
        }

        if (command._dataKeys.IsGiven && (command._backup.IsList || command._backup.File.Length > 0))
        {
            throw new OptionsException($"{DataKeyFlags.Names} cannot be used with --list or --to-file");
        }

        await (command._backup.IsGiven ? command.RestoreBackupAsync() : Task.Run(() => command.Restore(path)));
        return 0;
    }

    /// <summary>Reads the data that <c>kvnode init</c> has requested from a waiting node.</summary>
    /// <exception cref="OptionsException">The data cannot be restored.</exception>
    public static async Task<MemberOrigin> ReadAsync(RestoreSource source, NodeOptions options, ClusterIdentity cluster, ILogger logger)
    {
        var command = new RestoreCommand { _bump = source.HasDefaultBump ? null : source.Bump };
        var shown = UrlCredentials.Hide(source.File + source.Backup);
        IDisposable? held = null;
        var keys = new RestoreKeys(source.DataKeys ?? [], source.WithoutSecrets);
        try
        {
            logger.Restoring(shown);
            if (source.File.Length > 0)
            {
                var values = new TemporaryValues(options.DataDir);
                held = values;
                return Origin(await Task.Run(() => command.ReadFile(new PhysicalDisk(), source.File, cluster, values)), shown);
            }

            var restored = await Task.Run(() => BackupSource.Of(source, options.Backup.KeyFile).ReadAsync(options.DataDir, command.Warn));
            held = restored;
            keys = keys with { InSource = restored.DataKeys };
            return Origin(command.Bumped(restored.State, cluster.ClusterId, cluster.Members), NameOf(shown, restored));
        }
        catch (Exception error) when (StartFailure.Explain(error) is { } reason)
        {
            held?.Dispose();
            throw new OptionsException(reason);
        }

        MemberOrigin Origin(StoreState state, string name)
        {
            if (!state.Auth.IsEnabled && !source.AllowsOpen)
            {
                throw new OptionsException(
                    $"authentication is disabled in {name}, so everyone could read and change the restored "
                    + "keys; to restore them anyway, add --allow-open, and enable authentication afterwards");
            }

            var keyed = keys.Unlock(state, options.DataDir, command.Warn);
            var report = new RestoreReport($"{name}: {command.Describe(state)}", [.. command._warnings]);
            logger.Restored(report.Summary);
            return new(cluster.MemberId, keyed.State, held, report) { DataKeys = keyed.Keys };
        }
    }

    private static string NameOf(string backup, RestoredState restored) =>
        $"{(restored.Losses.Count > 0 ? "what is left of " : "")}{backup} as of {BackupNames.Text(restored.Second)}";

    private string Describe(StoreState state)
    {
        // As in etcd, a raised revision leaves a row with an empty key, which no client can read.
        var keys = state.KeyCount - (state.Get(ReadOnlyMemory<byte>.Empty, state.Revision) is null ? 0 : 1);
        var saved = _bump > 0 ? $"; the saved revision was {state.Revision - _bump}" : "";
        return $"revision {state.Revision}, {keys} keys, {state.LeaseCount} leases{saved}";
    }

    private void Warn(string text)
    {
        _warnings.Add(text);
        BackupSource.Warn(text);
    }

    private CommandSyntax Syntax() => new("snapshot restore", Summary,
    [
        .. _backup.Flags,
        .. _dataKeys.Flags,
        new CommandFlag("name", "NAME", "Name of this member.",
            text => _options = _options with { Name = FlagValue.NonEmpty(text) })
        {
            Default = _options.Name,
        },
        new CommandFlag("data-dir", "PATH", "Data directory to create. It must not exist, or be empty.",
            text => _options = _options with { DataDir = FlagValue.NonEmpty(text) })
        {
            Default = "<name>.kv",
        },
        new CommandFlag("wal-dir", "PATH", "Directory of the log, if it is not in the data directory.",
            text => _options = _options with { WalDir = text }),
        new CommandFlag("initial-cluster", "NAME=URL,...", "Members of the new cluster.",
            text => _options = _options with { InitialCluster = UrlList.ParseCluster(text) })
        {
            Default = "<name>=<initial-advertise-peer-urls>",
        },
        new CommandFlag("initial-cluster-token", "TEXT", "Distinguishes clusters created with the same URLs.",
            text => _options = _options with { InitialClusterToken = text })
        {
            Default = _options.InitialClusterToken,
        },
        new CommandFlag("initial-advertise-peer-urls", "URL,...", "URLs of this member for the other members.",
            text => _options = _options with { InitialAdvertisePeerUrls = UrlList.Parse(text) })
        {
            Default = UrlList.Show(_options.InitialAdvertisePeerUrls),
        },
        new CommandFlag("skip-hash-check", "", "Accept a file whose checksum is missing or wrong.",
            text => _skipsHashCheck = FlagValue.Boolean(text)),
        new CommandFlag("bump-revision", "N",
            "Increase the revision by N, and compact the history; 0: keep both, for a copy.",
            text => _bump = FlagValue.Integer(text, 0, BumpMax))
        {
            Default = "from --bump-time",
        },
        new CommandFlag("bump-time", "TIME",
            "The current time, which must be the same for all members. The revision then also exceeds those "
            + "of earlier restores.",
            text => _bumpTime = TimeText.Parse(text, TimeZoneInfo.Local))
        {
            Default = "now; required for several members",
        },
        new CommandFlag("mark-compacted", "", "As in etcdutl; a raised revision is always compacted.",
            text => _marksCompacted = FlagValue.Boolean(text)),
        new CommandFlag("if-missing", "", "Do nothing if the data directory already has data.",
            text => _isOptional = FlagValue.Boolean(text)),
        new CommandFlag("initial-memory-map-size", "BYTES", "Ignored; accepted for compatibility with etcdutl.", _ => { }),
    ])
    {
        IsOperandOptional = true,
    };

    private void CheckBumpFlags()
    {
        if (_marksCompacted == (_bump == 0))
        {
            throw new OptionsException(_bump == 0
                ? "--mark-compacted requires --bump-revision above 0"
                : "--mark-compacted=false requires --bump-revision 0");
        }
    }

    /// <summary>Members that restore on their own must reach the same revision, so they cannot use their
    /// clocks. A fixed number would repeat the revisions of an earlier restore.</summary>
    private void RequireSharedBump()
    {
        if (_options.InitialCluster.Count > 1 && _bump is null && _bumpTime is null)
        {
            throw new OptionsException(
                "the members must agree on a revision that no earlier cluster has used: add --bump-time (in "
                + "PowerShell, -BumpTime) with the current time as YYYY-MM-DDThh:mm:ssZ, and use exactly the "
                + "same time for all members");
        }
    }

    /// <summary>Fixes the number of revisions to skip.</summary>
    /// <exception cref="OptionsException">The given time is not current.</exception>
    private long BumpFrom(long saved)
    {
        var now = DateTimeOffset.UtcNow;
        var time = _bumpTime ?? now;
        if (_bump is null && (time - now).Duration() > RevisionBump.TimeTolerance)
        {
            throw new OptionsException(
                "--bump-time differs from the clock by more than a day, so revisions could repeat: use the "
                + "current time for every new restore. If the other members were restored with this time, "
                + $"pass --bump-revision={RevisionBump.Of(saved, time)} instead");
        }

        return _bump ??= RevisionBump.Of(saved, time);
    }

    /// <summary>Returns true if there is nothing to do: the node has data, and the flags keep existing data.</summary>
    private bool IsDone(NodeOptions options)
    {
        var isDone = _isOptional && RestoredDirectory.HasData(options);
        if (isDone)
        {
            System.Console.Out.WriteLine($"{options.DataDir} already has data, nothing restored");
        }

        return isDone;
    }

    private async Task RestoreBackupAsync()
    {
        if (_backup.IsList)
        {
            await _backup.ListAsync();
            return;
        }

        CheckBumpFlags();
        if (_backup.File.Length > 0)
        {
            await _backup.WriteFileAsync(state => _bump == 0 ? state : Bumped(state, state.ClusterId, state.Members));
            return;
        }

        var options = OptionsValidator.Complete(_options, new HashSet<string>(), []);
        if (IsDone(options))
        {
            return;
        }

        var keys = _dataKeys.Read();
        var asked = ClusterIdentity.OfNewCluster(options);
        RestoredDirectory.RequireEmpty(options);
        RequireSharedBump();
        using var restored = await _backup.ReadAsync(options.DataDir, Warn);
        // Members restored to different points in time, or with different losses, must not form a cluster.
        ulong[] content = restored.Losses.Count > 0 ? [restored.State.StateHash()] : [];
        var clusterId = ClusterIdentity.ClusterIdOf([asked.ClusterId, restored.State.ClusterId, restored.State.AppliedIndex, .. content]);
        var cluster = asked with { ClusterId = clusterId };
        var state = Bumped(restored.State, clusterId, cluster.Members);
        var keyed = (keys with { InSource = restored.DataKeys }).Unlock(state, options.DataDir, Warn);
        var source = NameOf(UrlCredentials.Hide(_backup.From), restored);
        Write(new PhysicalDisk(), options, cluster, keyed, source);
    }

    private void Restore(string path)
    {
        CheckBumpFlags();
        var options = OptionsValidator.Complete(_options, new HashSet<string>(), []);
        if (IsDone(options))
        {
            return;
        }

        var keys = _dataKeys.Read();
        var cluster = ClusterIdentity.OfNewCluster(options);
        var disk = new PhysicalDisk();
        RestoredDirectory.RequireEmpty(options);
        RequireSharedBump();
        var state = ReadFile(disk, path, cluster, new TemporaryValues(options.DataDir));
        Write(disk, options, cluster, keys.Unlock(state, options.DataDir, Warn), path);
    }

    private StoreState ReadFile(IDisk disk, string path, ClusterIdentity cluster, TemporaryValues values)
    {
        if (!_skipsHashCheck)
        {
            SnapshotTrailer.Check(disk, path);
        }

        var import = Read(disk, path, values);
        var state = import.ToState(cluster.ClusterId, cluster.Members);
        foreach (var warning in import.Warnings)
        {
            Warn(warning);
        }

        if (EtcdDirectory.MayLackLogEntries(disk, path))
        {
            Warn($"{path} may not contain the last writes, because its log has newer entries; start etcd there again and "
                + "save a snapshot to get all writes");
        }

        return state;
    }

    private void Write(
        IDisk disk, NodeOptions options, ClusterIdentity asked, KeyedState keyed, string source)
    {
        var (cluster, state) = keyed.In(asked);
        foreach (var line in DirectoryPermissions.Restrict(options))
        {
            Warn(line);
        }

        RestoredDirectory.Write(disk, options, cluster, state, dataKeys: keyed.Keys);
        System.Console.Out.WriteLine($"restored {source} into {options.DataDir}: {Describe(state)}; member {cluster.MemberId:x} of cluster {cluster.ClusterId:x}");
    }

    private EtcdFileImport Read(IDisk disk, string path, TemporaryValues values)
    {
        var import = EtcdFileImport.Read(disk, path, values);
        var bump = BumpFrom(import.Revision);
        return bump == 0 || import.Bump(bump) ? import : throw BumpTooLarge();
    }

    private StoreState Bumped(StoreState state, ulong clusterId, IReadOnlyList<Member> members)
    {
        var bump = BumpFrom(state.Revision);
        return bump <= StateImport.RevisionMax - state.Revision
            ? state.InNewCluster(clusterId, [.. members], bump)
            : throw BumpTooLarge();
    }

    private OptionsException BumpTooLarge() => new($"invalid value \"{_bump}\" for --bump-revision: the revision would be too large");
}
