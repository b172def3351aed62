using System.Text.Json;
using Kv.Client.Core.Secrets;
using Kv.Common.Options;
using Kv.Common.Platform;
using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Node.Engine.Joining;
using Kv.Node.Options;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Values;

namespace Kv.Node.Hosting.Commands;

/// <summary>The flags that select a backup and a point in time, and the commands that only read the backup.</summary>
internal sealed class BackupSource
{
    private string _keyFile = "";
    private long? _before;
    private long? _revision;
    private bool _allowsPartial;

    /// <summary>The backup as given; empty for none.</summary>
    public string From { get; set; } = "";

    public bool IsGiven => From.Length > 0;

    /// <summary>Whether there are flags that only apply to a backup.</summary>
    public bool HasFlags => IsList || _allowsPartial || (File + _keyFile).Length > 0 || (_before ?? _revision) is not null;

    /// <summary>Whether to list the restore points only.</summary>
    public bool IsList { get; private set; }

    /// <summary>The file to write instead of a data directory; empty for none.</summary>
    public string File { get; private set; } = "";

    /// <summary>The flags of <c>kvnode snapshot restore</c>.</summary>
    public IEnumerable<CommandFlag> Flags =>
    [
        new CommandFlag("from", "DIR|s3://BUCKET/PREFIX", "Restore from this backup instead of a file.", text => From = FlagValue.NonEmpty(text)),
        .. PointFlags,
        new CommandFlag("list", "", "Only show which points in time the backup contains.", text => IsList = FlagValue.Boolean(text)),
        new CommandFlag("to-file", "FILE", "Write a snapshot that etcd can restore instead of a data directory.",
            text => File = FlagValue.NonEmpty(text)),
    ];

    public CommandFlag KeyFlag => new(
        "backup-key-file", "PATH", "File with the keys of an encrypted backup.", text => _keyFile = FlagValue.NonEmpty(text));

    /// <summary>The flags that select a point in time.</summary>
    public IEnumerable<CommandFlag> PointFlags =>
    [
        new CommandFlag("at", "TIME", "Restore everything written before this time, such as 2026-12-22T13:05:00Z. Default: the latest state.",
            text => _before = ParseTime(text)),
        new CommandFlag("revision", "N", "Restore this revision instead of a time.",
            text => _revision = FlagValue.Integer(text, 1, long.MaxValue)),
        new CommandFlag("allow-partial", "", "If the backup is damaged, restore what is left, and list what is missing or may be outdated.",
            text => _allowsPartial = FlagValue.Boolean(text)),
        KeyFlag,
    ];

    /// <param name="keyFile">Used if the source names none.</param>
    public static BackupSource Of(RestoreSource source, string keyFile) => new()
    {
        From = source.Backup,
        _keyFile = source.KeyFile.Length > 0 ? source.KeyFile : keyFile,
        _before = source.Before,
        _revision = source.Revision,
        _allowsPartial = source.AllowsPartial,
    };

    /// <exception cref="OptionsException">The flags contradict each other.</exception>
    public void CheckFlags()
    {
        if (_revision is not null && (_before is not null || _allowsPartial))
        {
            throw new OptionsException(_before is not null
                ? "--at and --revision cannot be used together"
                : "a partial restore cannot select a revision, because lost writes change the numbers: select a time instead");
        }
    }

    public RestoreSource ToSource(string snapshot, long? bump) => new(
        snapshot, From, _keyFile, _before, _revision, bump ?? RevisionBump.Fixed, _allowsPartial,
        HasDefaultBump: bump is null);

    /// <summary>Restores the selected state.</summary>
    /// <param name="target">See <see cref="TemporaryValues"/>.</param>
    /// <exception cref="IOException">The backup cannot be read, or does not contain the point in time.</exception>
    public async Task<RestoredState> ReadAsync(string target, Action<string> warn)
    {
        CheckFlags();
        using var store = OpenStore();
        var archive = await BackupArchive.OpenAsync(store, CancellationToken.None);
        RestoredState restored;
        try
        {
            restored = await new BackupRestore(archive, target, warn, CancellationToken.None).RunAsync(new RestorePoint(_before, _revision));
        }
        catch (DamagedBackupException refusal) when (refusal.HasLosses && _revision is null)
        {
            restored = !_allowsPartial
                ? throw new DamagedBackupException(
                    $"{refusal.Message}. If objects are only archived or unavailable, retrieve them and try again. If they are lost, add --allow-partial "
                    + "(in PowerShell, -AllowPartial) to restore what is left")
                : await new PartialRestore(archive, target, _before, CancellationToken.None).RunAsync()
                    ?? throw new DamagedBackupException($"{refusal.Message}. A partial restore found no readable snapshot, or nothing after the nearest exact point");
        }

        restored.Losses.ForEach(warn);
        if (restored.Note is { } note)
        {
            warn(note);
        }

        try
        {
            if (restored.State.Secrets.IsEnabled)
            {
                var keys = await BackupDataKeys.ReadAsync(archive, warn, CancellationToken.None);
                restored.DataKeys.AddRange(keys);
            }

            return restored;
        }
        catch
        {
            restored.Dispose();
            throw;
        }
    }

    /// <summary>Writes the selected state in etcd's file format.</summary>
    /// <param name="adjust">Changes the state before it is written.</param>
    public async Task WriteFileAsync(Func<StoreState, StoreState> adjust)
    {
        using var restored = await ReadAsync(File, Warn);
        var state = adjust(restored.State);
        await using (var file = PrivateFiles.Replace(File))
        {
            var pieces = EtcdFileWriter.Of(state, CancellationToken.None).PiecesAsync(ValueReader.Local, CancellationToken.None);
            foreach (var piece in SnapshotTrailer.AppendAsync(pieces).ToBlockingEnumerable())
            {
                await file.WriteAsync(piece);
            }

            DiskSync.File(file);
            DiskSync.Name(file.Name);
        }

        System.Console.Out.WriteLine($"wrote {File}: {restored.PointAs(state.Revision)}");
        if (MissingDataKeys.Of(state, []).Required is [_, ..] needed)
        {
            Warn(DataKeyFile.Notice(File, DataKeyText.NamesOf(needed), DataKeyFile.CtlCommand));
        }
    }

    /// <summary>Prints the restore points, and the keys that the backup needs.</summary>
    /// <param name="asJson">Whether to print one JSON object per line.</param>
    public async Task ListAsync(bool asJson = false)
    {
        using var store = OpenStore();
        var archive = await BackupArchive.OpenAsync(store, CancellationToken.None);
        var keys = await archive.ListKeysAsync(CancellationToken.None);
        var timeline = await BackupTimeline.OfAsync(archive, CancellationToken.None);
        var ranges = timeline.Ranges();
        var keyList = keys.Count == 0 ? "" : $",\"keys\":[{string.Join(',', keys.Select(use => $"\"{JsonEncodedText.Encode(use.Key)}\""))}]";
        foreach (var range in ranges)
        {
            System.Console.Out.WriteLine(asJson
                ? $"{{\"from\":\"{BackupNames.Text(range.From)}\",\"to\":\"{BackupNames.Text(range.To)}\"{keyList}}}"
                : range.IsEverySecond
                ? $"{BackupNames.Text(range.From)} to {BackupNames.Text(range.To)}, every second"
                : BackupNames.Text(range.From));
        }

        foreach (var key in asJson ? [] : store.Keys.Union(keys.Select(use => use.Key)))
        {
            var place = store.Keys.ToList().IndexOf(key) is >= 0 and var index ? $"number {index + 1} in the key file" : "not in the key file";
            var need = keys.Find(use => use.Key == key) is { Key: not null } found ? $"needed, last used at {BackupNames.Text(found.Until)}" : "not needed";
            System.Console.Out.WriteLine($"key {key} ({place}): {need}");
        }

        if (ranges.Count == 0)
        {
            throw new DamagedBackupException(timeline.ExplainEnd(timeline.Snapshots[^1]));
        }

        var damaged = await archive.ListDamagedAsync(CancellationToken.None);
        if ((damaged.LastOrDefault() ?? timeline.Snapshots.LastOrDefault(snapshot => snapshot.Problem is not null)) is { } unusable)
        {
            Warn(timeline.ExplainEnd(unusable));
        }
    }

    private static long ParseTime(string text) => TimeText.Parse(text, TimeZoneInfo.Local) is var time && time <= DateTimeOffset.UtcNow
        ? time.ToUnixTimeSeconds()
        : throw new FormatException("this time is in the future");

    /// <exception cref="OptionsException">The address or the key file is invalid.</exception>
    public IBackupStore OpenStore()
    {
        try
        {
            return BackupStores.Open(From, _keyFile);
        }
        catch (FormatException problem)
        {
            throw new OptionsException($"cannot open the backup \"{From}\": {problem.Message}");
        }
    }

    public static void Warn(string text) => System.Console.Error.WriteLine($"kvnode: warning: {text}");
}
