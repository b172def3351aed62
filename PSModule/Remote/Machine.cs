// A machine of a cluster, with the state in which a command found it.

using System;
using System.Collections;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

internal sealed class Machine
{
    private readonly MachineSession _session;
    private StepResult _found = new([]);
    private string _service;

    private Machine(MachineSession session, string host, StepResult opened)
    {
        _session = session;
        _service = opened.Get<string>("Service");
        SettingsFolder = opened.Get<string>("Folder");
        var settings = Settings = opened.Find<byte[]>("Settings") is { } bytes ? SettingsText.FromBytes(bytes) : null;
        Host = JoinHost.Parse(settings?["host"] ?? host);
        ClientUrl = Uri.TryCreate(settings?["advertise-client-urls"]?.Split(',')[0], UriKind.Absolute, out var url) ? url : Host.ClientUrl;
    }

    public JoinHost Host { get; }

    public Uri ClientUrl { get; }

    public string Endpoint => FormattableString.Invariant($"{ClientUrl.Scheme}://{ClientUrl.Host}:{ClientUrl.Port}");

    public string SettingsFolder { get; }

    public SettingsText? Settings { get; }

    public bool HasService => _service != "None";

    public bool IsRunning => _service == "Running";

    /// <summary>For example, linux-x64.</summary>
    public string System => _found.Get<string>("System").ToLowerInvariant();

    /// <summary>The lines of dotnet --list-runtimes.</summary>
    public string[] Runtimes => _found.Get<string[]>("Runtimes");

    public byte[]? Key => _found.Find<byte[]>("Key");

    /// <summary>True from the first step of a key rotation until all machines have completed it.</summary>
    public bool IsRotating => _found.Get<bool>("IsRotating");

    /// <summary>Null unless the settings name a key for the backup.</summary>
    public byte[]? BackupKey => _found.Find<byte[]>("BackupKey");

    /// <summary>Where that key is, or belongs.</summary>
    public string BackupKeyFile => Settings?["backup-key-file"] ?? SettingsFolder.Replace('\\', '/') + "/backup.key";

    /// <summary>The bytes of the files in the folder identity, by name.</summary>
    public Hashtable IdentityFiles => new(_found.Get<Hashtable>("IdentityFiles").Cast<DictionaryEntry>()
        .ToDictionary(static file => file.Key.ToString(), static file => Convert.FromBase64String(file.Value.ToString())));

    /// <summary>Null if there are no programs, or they do not run.</summary>
    public Version? Version => ProgramPackage.VersionIn(_found.Find<string>("Version"));

    /// <summary>The voters after the last successful command; empty if the machine has never been in a complete cluster.</summary>
    public string[] Members => _found.Get<string[]>("Members");

    /// <summary>The id of the installed package; null unless these cmdlets have completed an installation.</summary>
    public string? Package => _found.Find<string>("Package");

    /// <summary>Whether the settings have changed since that installation.</summary>
    public bool IsEdited => _found.Get<bool>("IsEdited");

    /// <summary>The settings of that installation; null if Kv 0.3.0 did it.</summary>
    public SettingsText? Applied => _found.Find<byte[]>("Applied") is { } bytes ? SettingsText.FromBytes(bytes) : null;

    public string DataDirectory => _found.Get<string>("DataDirectory");

    public bool HasData => _found.Get<bool>("HasData");

    public long DataSpace => _found.Get<long>("DataSpace");

    public long ProgramSpace => _found.Get<long>("ProgramSpace");

    /// <summary>Locks and inspects the machine. A host in its settings takes precedence over the given one.</summary>
    /// <param name="session">The session.</param>
    /// <param name="host">The host for a new member.</param>
    /// <param name="sudoLine">The password for sudo with a line break, or null.</param>
    /// <param name="isReadOnly">Whether to read only the settings, without the lock.</param>
    public static async Task<Machine> OpenAsync(MachineSession session, string host, byte[]? sudoLine, bool isReadOnly)
    {
        var machine = new Machine(session, host, await session.RunAsync("Open", new() { ["SudoLine"] = sudoLine, ["IsReadOnly"] = isReadOnly }).ConfigureAwait(false));
        return isReadOnly ? machine : await machine.InspectAsync(machine.Settings?["data-dir"] ?? "data").ConfigureAwait(false);
    }

    public async Task<Machine> InspectAsync(string dataDirectory)
    {
        _found = await RunAsync("Inspect", new()
        {
            ["DataDirectory"] = dataDirectory,
            ["LogDirectory"] = Settings?["wal-dir"] ?? "member/wal",
            ["BackupKeyFile"] = Settings?["backup-key-file"],
        }).ConfigureAwait(false);
        return this;
    }

    public bool HasRuntime(string major) => Array.Exists(Runtimes, line => line.StartsWith($"Microsoft.AspNetCore.App {major}.", StringComparison.Ordinal));

    public bool HasFile(string name, string hash) => _found.Get<Hashtable>("Files")[name]?.ToString() == hash;

    public Task<StepResult> RunAsync(string step, Hashtable? with = null) => _session.RunAsync(step, with);

    /// <summary>Updates and returns <see cref="IsRunning"/>.</summary>
    public async Task<bool> RefreshAsync()
    {
        _service = (await RunAsync("Status").ConfigureAwait(false)).Get<string>("Service");
        return IsRunning;
    }

    /// <summary>Changes the current settings without a restart.</summary>
    public async Task<bool> EditAsync(Func<SettingsText, SettingsText> change)
    {
        var current = SettingsText.FromBytes((await RunAsync("ReadSettings").ConfigureAwait(false)).Get<byte[]>("Settings"));
        var wanted = change(current);
        if (wanted.ToString() == current.ToString())
        {
            return false;
        }

        await RunAsync("WriteSettings", new() { ["Settings"] = wanted.ToBytes() }).ConfigureAwait(false);
        return true;
    }

    /// <summary>Moves or copies the data of the stopped member. Returns the new folder, or null if there was no data.</summary>
    public async Task<string?> SetAsideAsync(string name, bool copies) => (await RunAsync("SetAside", new()
    {
        ["DataDirectory"] = DataDirectory,
        ["LogDirectory"] = Settings?["wal-dir"] is null ? null : _found.Get<string>("LogDirectory"),
        ["Name"] = name,
        ["Copies"] = copies,
    }).ConfigureAwait(false)).Find<string>("Folder");

    public override string ToString() => _session.Name;
}
