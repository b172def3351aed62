using System;
using System.Collections;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The steps that change a machine. Only rollouts call them.</summary>
internal sealed partial class Machine
{
    /// <summary>Installs what was staged, and leaves the service stopped.</summary>
    public Task InstallAsync(Installation next) => ChangeAsync("Install", new
    {
        Installer = ServiceFiles.Installer(),
        HasIdentity = next.IdentityFiles.Count > 0,
        next.Package,
        BackupFolder = next.Backup.Folder,
        BackupKey = next.Backup.Key,
        Facts.BackupKeyFile,
        next.Backup.Credentials,
    });

    public Task InstallIdentityAsync() => session.RunAsync("InstallIdentity");

    public Task UninstallAsync() =>
        session.RunAsync("Uninstall", new { Installer = ServiceFiles.Installer() });

    public Task StartAsync() => session.RunAsync("Start");

    public Task StopAsync() => ChangeAsync("Stop");

    /// <summary>Changes the current settings without a restart.</summary>
    public async Task EditAsync(Func<SettingsText, SettingsText> change)
    {
        var current = (await ReadSettingsAsync().ConfigureAwait(false))!;
        var wanted = change(current);
        if (wanted.ToString() != current.ToString())
        {
            await ChangeAsync("WriteSettings", new { Settings = wanted.ToBytes() }).ConfigureAwait(false);
        }
    }

    public Task RecordAsync(string[] members, byte[] authorities) =>
        session.RunAsync("Record", new { members, authorities });

    /// <summary>Gives the service the secrets and the folder of a backup, from its next start on.</summary>
    public Task AllowBackupAsync(BackupTarget backup, bool creates = false) => session.RunAsync(
        "AllowBackup",
        new
        {
            BackupFolder = backup.Folder,
            BackupKey = backup.Key,
            Facts.BackupKeyFile,
            backup.Credentials,
            creates,
        });

    /// <summary>Prepares a destination, and returns why that failed, or null.</summary>
    public async Task<string?> InitBackupAsync(BackupTarget backup, bool mayExist)
    {
        string[] init = ["backup", "init", backup.Destination!, "-w", "json"];
        var run = await RunAsServiceAsync(init, backup with { Key = null }, isProbe: true)
            .ConfigureAwait(false);

        // The members check that an existing backup is their own.
        return mayExist && NodeOutput.HasBackup(run.Lines) ? null : run.Problem;
    }

    /// <summary>Starts kvnode init. <see cref="RefreshAsync"/> reports its failure.</summary>
    public Task BeginInitAsync(
        string[] hosts, TimeSpan timeout, string input, string[] flags, RecoveryKeys keys) =>
        session.RunAsync("Init", new
        {
            DataKeys = DataKeyLines.ToFile(keys.Lines),
            WithoutSecrets = keys.Lost.Length > 0,
            Hosts = JoinHost.List(hosts),
            Timeout = $"{2 * (long)timeout.TotalSeconds}s",
            Line = Encoding.UTF8.GetBytes(input),
            Flags = flags.Concat(["-w", "json"]).ToArray(),
            Facts.DataDirectory,
        });

    public async Task<(string? Restored, string[] Warnings)> EndInitAsync()
    {
        var lines = await GetAsync<string[]>("EndInit", "Lines").ConfigureAwait(false);
        return (NodeOutput.Restored(lines), NodeOutput.Warnings(lines));
    }

    /// <summary>Saves a snapshot of the running member on its machine, and returns its path.</summary>
    /// <param name="name">The name of the file.</param>
    /// <param name="ofKey">The authorities of the cluster key, in PEM.</param>
    public Task<string> KeepSnapshotAsync(string name, byte[] ofKey)
    {
        // The name localhost works behind NAT, and also if the company's certificate has expired.
        var listensEverywhere = Facts.Settings?["listen-client-urls"] is null && !Facts.ClientUrl.IsLoopback;
        var url = listensEverywhere ? $"https://localhost:{Facts.ClientUrl.Port}" : Facts.Endpoint;
        byte[][] roots = Facts.Certificate?.Root is { } root ? [root] : [];
        byte[] authorities = [.. Authorities.ToPem(roots), .. ofKey];
        return GetAsync<string>("KeepSnapshot", "Path", new { name, url, authorities, Facts.DataDirectory });
    }

    /// <summary>Moves the data of the stopped member. Returns its folder; empty if there was none.</summary>
    public Task<string> SetAsideAsync(string name) =>
        GetAsync<string>("SetAside", "Folder", new { name, Facts.DataDirectory, Facts.LogDirectory });

    /// <summary>Turns the stopped member into a new cluster, and returns the folder of its old
    /// data.</summary>
    public Task<string> SalvageAsync(string name, long bump, RecoveryKeys keys) =>
        GetAsync<string>("Salvage", "Folder", new
        {
            name,
            bump,
            Facts.DataDirectory,
            Facts.LogDirectory,
            DataKeys = DataKeyLines.ToFile(keys.Lines),
            WithoutSecrets = keys.Lost.Length > 0,
        });

    public Task RemoveDataAsync() =>
        session.RunAsync("RemoveData", new { Facts.DataDirectory, Facts.LogDirectory });

    public Task RemoveSettingsAsync(bool withBackupKey) =>
        session.RunAsync("RemoveSettings", new { withBackupKey });

    public async Task SetKeyAsync(byte[] key)
    {
        await session.RunAsync("SetKey", new { key }).ConfigureAwait(false);
        Facts = Facts with { Key = key };
    }

    public Task EndRotationAsync() => session.RunAsync("EndRotation");

    /// <summary>Starts a process that installs what was staged, and restarts the member.</summary>
    public Task BeginUpdateAsync(Installation next, TimeSpan timeout) => session.RunAsync("BeginUpdate", new
    {
        Installer = ServiceFiles.Installer(),
        Previous = new Hashtable
        {
            ["previous/kvnode.yaml"] = next.PreviousSettings.ToBytes(),
            ["previous/kv.key"] = Facts.Key,
        },
        Update = MachineSession.TableOf(new
        {
            Url = Facts.Endpoint,
            Milliseconds = ConnectMilliseconds,
            Seconds = timeout.TotalSeconds,
            next.Package,
            PreviousPackage = Facts.Package ?? "unknown",
            WasReady = next.Machine.IsReady == Answer.Yes,
            NeedsConfirmation = next.ChangesCertificate,
        }),
    });

    /// <param name="confirmed">The last question of the update, if the member was ready after it.</param>
    public async Task<UpdateProgress> PollUpdateAsync(string? confirmed)
    {
        var result = await session.RunAsync("EndUpdate", new { confirmed }).ConfigureAwait(false);
        return new(Find("Question"), Find("Outcome"), Find("Rollback"), Find("Obstacle"), Find("Log"));

        string? Find(string name) => result.Find<string>(name) is { Length: > 0 } text ? text : null;
    }

    private async Task ChangeAsync(string step, object? with = null)
    {
        await session.RunAsync(step, with).ConfigureAwait(false);
        await InspectAsync().ConfigureAwait(false);
    }
}

/// <param name="Question">Set while the machine cannot tell whether its member is ready.</param>
/// <param name="Outcome">Ready, Exited, NotReady or an error; null while the update runs.</param>
/// <param name="Rollback">The same for the rollback; null if there was none.</param>
/// <param name="Obstacle">Why the previous programs cannot read the data, or null.</param>
/// <param name="Log">The end of the log after a failure.</param>
internal sealed record UpdateProgress(
    string? Question, string? Outcome, string? Rollback, string? Obstacle, string? Log);
