// A machine of a cluster, with the state in which a command found it.

using System;
using System.Collections;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

internal sealed class Machine
{
    private readonly MachineSession _session;
    private readonly StepResult _found;
    private string _service;

    private Machine(MachineSession session, string host, StepResult opened, SettingsText? settings, StepResult found)
    {
        _session = session;
        _found = found;
        _service = opened.Get<string>("Service");
        SettingsFolder = opened.Get<string>("Folder");
        Settings = settings;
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

    /// <summary>The voters after the last successful command; empty if the machine has never been in a complete cluster.</summary>
    public string[] Members => _found.Get<string[]>("Members");

    /// <summary>The id of the installed package; null unless these cmdlets have completed an installation.</summary>
    public string? Package => _found.Find<string>("Package");

    /// <summary>Whether the settings have changed since that installation.</summary>
    public bool IsEdited => _found.Get<bool>("IsEdited");

    public string DataDirectory => _found.Get<string>("DataDirectory");

    public bool HasData => _found.Get<bool>("HasData");

    public long DataSpace => _found.Get<long>("DataSpace");

    public long ProgramSpace => _found.Get<long>("ProgramSpace");

    /// <summary>Locks and inspects the machine. A host in its settings takes precedence over the given one.</summary>
    public static async Task<Machine> OpenAsync(MachineSession session, string host)
    {
        var opened = await session.RunAsync("Open").ConfigureAwait(false);
        var settings = opened.Find<byte[]>("Settings") is { } bytes ? SettingsText.FromBytes(bytes) : null;
        var folders = new Hashtable { ["DataDirectory"] = settings?["data-dir"] ?? "data", ["LogDirectory"] = settings?["wal-dir"] ?? "member/wal" };
        return new Machine(session, host, opened, settings, await session.RunAsync("Inspect", folders).ConfigureAwait(false));
    }

    public bool HasFile(string name, string hash) => _found.Get<Hashtable>("Files")[name]?.ToString() == hash;

    public Task<StepResult> RunAsync(string step, Hashtable? with = null) => _session.RunAsync(step, with);

    /// <summary>Updates and returns <see cref="IsRunning"/>.</summary>
    public async Task<bool> RefreshAsync()
    {
        _service = (await RunAsync("Status").ConfigureAwait(false)).Get<string>("Service");
        return IsRunning;
    }

    public override string ToString() => _session.Name;
}
