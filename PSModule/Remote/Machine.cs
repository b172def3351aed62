using System;
using System.Collections;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Kv.Common.Recovery;
using Kv.PowerShell.Local;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>The steps that only read a machine, or change its temporary files. The scripts are in
/// Steps.</summary>
internal sealed partial class Machine(IMachineSession session, MachineFacts facts)
{
    private static readonly int ConnectMilliseconds = (int)NetworkChecks.ConnectTimeout.TotalMilliseconds;

    private bool _hasUnpackedTools;

    /// <summary>The service and the files, without the state of the member.</summary>
    public MachineFacts Facts { get; private set; } = facts;

    /// <summary>The release of the programs that wait for their installation, or null.</summary>
    public Version? StagedVersion { get; private set; }

    /// <summary>Whether the machine has programs that can describe and repair its data.</summary>
    public bool HasTools => _hasUnpackedTools || Facts.Version is not null;

    /// <summary>Gets the rights of an administrator, and reads the settings, whose host takes precedence.
    /// Unless it is read-only, it also locks and inspects the machine.</summary>
    public static async Task<Machine> OpenAsync(
        IMachineSession session, int index, string host, byte[]? sudoLine, bool isReadOnly)
    {
        var opened = await session.RunAsync("Open", new { sudoLine, isReadOnly }).ConfigureAwait(false);
        var settings = opened.FindSettings("Settings", session.Name);
        var machine = new Machine(session, new(index, session.Name, JoinHost.Parse(settings?["host"] ?? host))
        {
            Settings = settings,
            SettingsFolder = opened.Get<string>("Folder"),
        });
        if (!isReadOnly)
        {
            await machine.InspectAsync().ConfigureAwait(false);
        }

        return machine;
    }

    public async Task InspectAsync(string? dataDirectory = null)
    {
        var settings = await ReadSettingsAsync().ConfigureAwait(false);
        var found = await session.RunAsync("Inspect", new
        {
            DataDirectory = dataDirectory ?? settings?["data-dir"] ?? "data",
            LogDirectory = settings?["wal-dir"] ?? "member/wal",
            BackupKeyFile = settings?["backup-key-file"],
        }).ConfigureAwait(false);
        Facts = WithService(found) with
        {
            Settings = settings,
            Applied = found.FindSettings("Applied", session.Name),
            IsEdited = found.Get<bool>("IsEdited"),
            System = found.Get<string>("System").ToLowerInvariant(),
            Runtimes = found.Get<string[]>("Runtimes"),
            Files = found.GetTable("Files", hash => hash),
            Version = ProgramPackage.VersionIn(found.Find<string>("Version")),
            Package = found.Find<string>("Package"),
            Key = found.Find<byte[]>("Key"),
            IsRotating = found.Get<bool>("IsRotating"),
            Backup = new(
                settings?["backup-to"], found.Find<byte[]>("BackupKey"), found.Find<byte[]>("Credentials")),
            IdentityFiles = found.GetTable("IdentityFiles", Convert.FromBase64String),
            RecordedMembers = found.Get<string[]>("Members"),
            DataDirectory = found.Get<string>("DataDirectory"),
            LogDirectory = found.Get<string>("LogDirectory"),
            HasData = found.Get<bool>("HasData"),
            DataBytes = found.Get<long>("DataBytes"),
            DataSpace = found.Get<long>("DataSpace"),
            ProgramSpace = found.Get<long>("ProgramSpace"),
            MountPoints = found.Get<string[]>("MountPoints"),
        };
        Facts = Facts with { Certificate = await ReadCertificateAsync().ConfigureAwait(false) };
    }

    public void TakeAddressesOf(MemberFacts member) =>
        Facts = Facts with { Host = member.Host, FormerClientUrl = member.AdvertisedUrl };

    /// <summary>Updates the state of the service. Fails if kvnode init has failed.</summary>
    public async Task RefreshAsync() =>
        Facts = WithService(
            await session.RunAsync("Status", new { Facts.LogDirectory }).ConfigureAwait(false));

    public Task<Answer> IsReadyAsync() =>
        GetAsync<Answer>(
            "Probe", "IsReady", new { Url = Facts.Endpoint, Milliseconds = ConnectMilliseconds });

    public async Task<DateTime> ReadClockAsync() =>
        new(await GetAsync<long>("Clock", "Ticks").ConfigureAwait(false), DateTimeKind.Utc);

    /// <summary>Listens on the free ports of a stopped node, and returns its ports that are in use.</summary>
    public Task<int[]> ListenAsync() => GetAsync<int[]>(
        "Listen",
        "Used",
        new { Ports = new[] { Facts.ClientUrl.Port, Facts.Host.PeerUrl.Port }, Facts.IsRunning });

    public Task StopListeningAsync() => session.RunAsync("StopListening");

    /// <summary>Returns for each URL why the machine cannot connect, or an empty text.</summary>
    public Task<string[]> ReachAsync(Uri[] urls) =>
        GetAsync<string[]>("Reach", "Failures", new { urls, Milliseconds = ConnectMilliseconds });

    public Task<string> ReadLogAsync(int lines) =>
        GetAsync<string>("Log", "Text", new { File = Facts.Settings?.LogFiles.FirstOrDefault(), lines });

    public Task<string> ReadLogTailAsync() => GetAsync<string>("LogTail", "Text");

    /// <summary>Returns the folders with data that was set aside.</summary>
    public Task<string[]> ListOldDataAsync() =>
        GetAsync<string[]>("ListOldData", "Paths", new { Facts.DataDirectory, Facts.LogDirectory });

    /// <summary>Returns all files and folders with data, settings or keys, and the default audit
    /// logs.</summary>
    public async Task<(string[] Paths, string[] BackupKeys, string[] AuditLogs)> ListLeftoversAsync()
    {
        var with = new { Facts.DataDirectory, Facts.LogDirectory, Facts.BackupKeyFile };
        var found = await session.RunAsync("ListLeftovers", with).ConfigureAwait(false);
        return (Paths("Paths"), Paths("BackupKeys"), Paths("AuditLogs"));

        string[] Paths(string name) => found.Get<string[]?>(name) ?? [];
    }

    /// <summary>Reads all data of the stopped member.</summary>
    public async Task<DataFacts> ReadDataAsync()
    {
        var run = await RunProgramAsync("CheckData", new { Facts.DataDirectory, Facts.LogDirectory })
            .ConfigureAwait(false);
        var data = NodeOutput.Check(run.Lines).ToData();
        return data with { ClusterId = Facts.Data.ClusterId };
    }

    /// <summary>Returns the data keys of the member, and of the data that was set aside.</summary>
    public async Task<string[]> ReadDataKeysAsync() => DataKeyLines.In(
        await GetAsync<byte[]>("ReadDataKeys", "File", new { Facts.DataDirectory }).ConfigureAwait(false));

    /// <summary>Reads the uploaded snapshot.</summary>
    public async Task<DataFacts> ReadSnapshotAsync()
    {
        var run = await RunProgramAsync("CheckSnapshot").ConfigureAwait(false);
        var data = run.Problem is null ? NodeOutput.Snapshot(run.Lines) : new() { Problem = run.Problem };
        if (data.Revision is null)
        {
            return data;
        }

        run = await RunProgramAsync("SnapshotInventory").ConfigureAwait(false);
        return run.Problem is null
            ? data with { Inventory = NodeOutput.SnapshotInventory(run.Lines) }
            : data with { InventoryProblem = run.Problem };
    }

    public async Task<DataFacts> ReadBackupAsync(BackupTarget backup, string[] point)
    {
        string[] status = ["backup", "status", "-w", "json", backup.Destination!, .. point];
        var run = await RunAsServiceAsync(status, backup).ConfigureAwait(false);
        return run.Problem is null ? NodeOutput.Backup(run.Lines) : new() { Problem = run.Problem };
    }

    /// <summary>Returns whether the service can use a destination that was prepared or has a
    /// backup.</summary>
    public async Task<Answer> CanUseAsync(BackupTarget backup)
    {
        if (backup.Folder is { } folder)
        {
            var answers = await CanAccessAsync([$"r:{folder}/cluster.json", $"w:{folder}"])
                .ConfigureAwait(false);
            return answers.Contains(Answer.No) ? Answer.No
                : answers.Contains(Answer.Unknown) ? Answer.Unknown
                : Answer.Yes;
        }

        string[] check = ["check", "-w", "json", "--backup-to=" + backup.Destination];
        var run = await RunAsServiceAsync(check, backup, isProbe: true).ConfigureAwait(false);
        return NodeOutput.Check(run.Lines).Backup switch
        {
            null => Answer.Unknown,
            "unreadable" => Answer.No,
            _ => Answer.Yes,
        };
    }

    /// <summary>Returns whether the service can read (r:PATH) or write (w:PATH) each path.</summary>
    public Task<Answer[]> CanAccessAsync(string[] paths) => paths.Length == 0
        ? Task.FromResult<Answer[]>([])
        : GetAsync<Answer[]>(
            "Access",
            "Answers",
            new { paths, Unit = File.ReadAllText(ServiceFiles.PathOf(ServiceFiles.Unit)) });

    public Task ReceiveAsync(string name, byte[] part) => session.RunAsync("Receive", new { name, part });

    /// <summary>Unpacks the uploaded programs, either for their installation or as tools.</summary>
    /// <returns>The release of the programs.</returns>
    public async Task<Version?> UnpackAsync(ProgramPackage package, bool asTools)
    {
        var with = new { Files = package.Hashes, Folder = asTools ? "tools" : "programs" };
        var text = await GetAsync<string>("Unpack", "Version", with).ConfigureAwait(false);
        var release = ProgramPackage.VersionIn(text);
        if (asTools)
        {
            _hasUnpackedTools = true;
        }
        else
        {
            StagedVersion = release;
        }

        return release;
    }

    public Task KeepProgramsAsync() => session.RunAsync("KeepPrograms");

    /// <summary>Copies settings and key to the temporary folder, and checks a variant of them.</summary>
    public async Task<CheckReport> StageAsync(Installation next, byte[] key, SettingsText toCheck)
    {
        var lines = await GetAsync<string[]>("Configure", "Lines", new
        {
            IdentityFiles = new Hashtable(next.IdentityFiles),
            Files = new Hashtable
            {
                ["settings/kv.key"] = key,
                ["settings/kvnode.yaml"] = next.Settings.ToBytes(),
                ["settings/check.yaml"] = toCheck.With("data-dir", null).With("wal-dir", null)
                    .With("cluster-key-file", "kv.key").ToBytes(),
            },
        }).ConfigureAwait(false);
        return NodeOutput.Check(lines);
    }

    public Task<byte[]> NewKeyAsync() => GetAsync<byte[]>("NewKey", "Key");

    /// <summary>Returns a key after a command of a rotation.</summary>
    public Task<byte[]> NextKeyAsync(byte[] key, string command) =>
        GetAsync<byte[]>("NextKey", "Key", new { key, command });

    public async Task<IssuedFiles> IssueAsync(string user, int days)
    {
        var files = await session.RunAsync("Issue", new { user, days }).ConfigureAwait(false);
        return new(Read("ca.crt"), Read("user.crt"), Read("user.key"), Read("user.pfx"));

        byte[] Read(string name) => files.Get<byte[]>(name);
    }

    public override string ToString() => session.Name;

    private MachineFacts WithService(StepResult found) => Facts with
    {
        HasService = found.Get<string>("Service") != "None",
        IsRunning = found.Get<string>("Service") == "Running",
        Data = new() { ClusterId = found.Find<string>("ClusterId") },
    };

    private async Task<SettingsText?> ReadSettingsAsync() =>
        (await session.RunAsync("ReadSettings").ConfigureAwait(false)).FindSettings("Settings", session.Name);

    /// <summary>Runs the installed kvnode with the service's rights, and lends it a backup's
    /// secrets.</summary>
    private Task<(string[] Lines, string? Problem)> RunAsServiceAsync(
        string[] arguments, BackupTarget backup, bool isProbe = false) => RunProgramAsync(
            "RunAsService", new { arguments, backup.Key, backup.Credentials, Facts.DataDirectory, isProbe });

    private async Task<(string[] Lines, string? Problem)> RunProgramAsync(string step, object? with = null)
    {
        var result = await session.RunAsync(step, with).ConfigureAwait(false);
        return (result.Get<string[]>("Lines"), result.Find<string>("Problem"));
    }

    private async Task<T> GetAsync<T>(string step, string name, object? with = null) =>
        (await session.RunAsync(step, with).ConfigureAwait(false)).Get<T>(name);
}

internal sealed record IssuedFiles(byte[] Authorities, byte[] Certificate, byte[] Key, byte[] Pfx);
