using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Recovery;
using Kv.PowerShell.Local;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>The result of a probe. One that fails has none, which is different from both others.</summary>
internal enum Answer
{
    Unknown,
    Yes,
    No,
}

/// <summary>What an inspection found on one machine. The index is its position among the sessions.</summary>
internal sealed record MachineFacts(int Index, string Name, JoinHost Host)
{
    public string SettingsFolder { get; init; } = string.Empty;

    public SettingsText? Settings { get; init; }

    /// <summary>The settings of the last installation; null if they were not recorded.</summary>
    public SettingsText? Applied { get; init; }

    /// <summary>Whether the settings have changed since then.</summary>
    public bool IsEdited { get; init; }

    public bool HasService { get; init; }

    public bool IsRunning { get; init; }

    /// <summary>For example, linux-x64.</summary>
    public string System { get; init; } = string.Empty;

    public bool IsWindows => System.StartsWith("win", StringComparison.Ordinal);

    /// <summary>The lines of dotnet --list-runtimes.</summary>
    public string[] Runtimes { get; init; } = [];

    /// <summary>The hashes of the installed programs, by name.</summary>
    public Dictionary<string, string> Files { get; init; } = [];

    /// <summary>Null if there are no programs, or they do not run.</summary>
    public Version? Version { get; init; }

    /// <summary>The id of the programs; null unless these cmdlets have completed an installation.</summary>
    public string? Package { get; init; }

    public byte[]? Key { get; init; }

    /// <summary>True from the first step of a key rotation until all machines have completed it.</summary>
    public bool IsRotating { get; init; }

    public BackupTarget Backup { get; init; } = BackupTarget.None;

    /// <summary>Whether the service can use the destination of its backup.</summary>
    public Answer CanBackUp { get; init; }

    /// <summary>The files in the folder identity, by name.</summary>
    public Dictionary<string, byte[]> IdentityFiles { get; init; } = [];

    /// <summary>The client port's own certificate; null if the cluster key signs it.</summary>
    public CertificateFacts? Certificate { get; init; }

    /// <summary>The voters after the last successful command; empty if there was none.</summary>
    public string[] RecordedMembers { get; init; } = [];

    public string DataDirectory { get; init; } = string.Empty;

    public string LogDirectory { get; init; } = string.Empty;

    public bool HasData { get; init; }

    public long DataBytes { get; init; }

    public long DataSpace { get; init; }

    public long ProgramSpace { get; init; }

    /// <summary>Empty on Windows.</summary>
    public string[] MountPoints { get; init; } = [];

    /// <summary>Whether the member is a voter that has caught up and serves clients.</summary>
    public Answer IsReady { get; init; }

    /// <summary>Why it is not ready, or why that is unknown.</summary>
    public string? Problem { get; init; }

    public bool IsLeader { get; init; }

    public DataFacts Data { get; init; } = new();

    /// <summary>The members as the running member lists them; null if it does not.</summary>
    public MemberFacts[]? Members { get; init; }

    public bool IsInstalled => HasService && (IsRunning || (Package is not null && Key is not null));

    /// <summary>The host as lists of members spell it.</summary>
    public string Address => Host.ToString();

    public Uri ClientUrl =>
        Uri.TryCreate(Settings?["advertise-client-urls"]?.Split(',')[0], UriKind.Absolute, out var url)
            ? url
            : FormerClientUrl ?? Host.ClientUrl;

    /// <summary>The client URL of the member that ran here before a reinstallation, or null.</summary>
    public Uri? FormerClientUrl { get; init; }

    public string Endpoint => Invariant($"{ClientUrl.Scheme}://{ClientUrl.Host}:{ClientUrl.Port}");

    /// <summary>Where the key of the backup is, or belongs.</summary>
    public string BackupKeyFile =>
        Settings?["backup-key-file"] ?? SettingsFolder.Replace('\\', '/') + "/backup.key";

    public bool HasRuntime(string major) =>
        Runtimes.Any(line => line.StartsWith($"Microsoft.AspNetCore.App {major}.", StringComparison.Ordinal));

    public bool IsNamed(string name) =>
        new[] { Name, Address }.Contains(name, StringComparer.OrdinalIgnoreCase);

    public override string ToString() => Name;
}

/// <summary>The state in a member, a backup or a snapshot. Null stands for unknown.</summary>
internal sealed record DataFacts
{
    /// <summary>In hexadecimal.</summary>
    public string? ClusterId { get; init; }

    public long? Revision { get; init; }

    public ulong? LastTerm { get; init; }

    public ulong? LastIndex { get; init; }

    public long? SizeBytes { get; init; }

    /// <summary>When a backup's state was written.</summary>
    public string? Time { get; init; }

    public string[] Warnings { get; init; } = [];

    public Inventory? Inventory { get; init; }

    /// <summary>Why a request for the inventory has failed, or null.</summary>
    public string? InventoryProblem { get; init; }

    /// <summary>The hosts of the members in this state, spelled like <see cref="MachineFacts.Address"/>;
    /// empty if they are unknown.</summary>
    public string[] MemberHosts { get => field ?? NodeOutput.HostsOf(Inventory); init; }

    /// <summary>Why the data cannot be read; null if it can, or nobody has tried.</summary>
    public string? Problem { get; init; }
}

/// <summary>An entry in the list of members. It has no client URL before its first start.</summary>
internal sealed record MemberFacts(JoinHost Host, string? ClientUrl)
{
    public ulong Id { get; init; }

    public string? Name { get; init; }

    public bool IsLearner { get; init; }

    public string Address => Host.ToString();

    public Uri AdvertisedUrl => ClientUrl is null ? Host.ClientUrl : new Uri(ClientUrl);

    /// <summary>Returns whether a user's text is the member's name or host.</summary>
    public bool IsNamed(string name) =>
        new[] { Name, Address, Host.Name }.Contains(name, StringComparer.OrdinalIgnoreCase);
}
