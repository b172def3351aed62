using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Brings a key or a folder back to an earlier state, from the cluster's history or from its backup. Writes only the
/// differences, and only if the keys have not changed since the comparison.</summary>
[Cmdlet(VerbsData.Restore, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByTime)]
[OutputType(typeof(KvDifference))]
public sealed class RestoreKvKeyCommand : ChangeCommandBase
{
    private const string ByTime = "AsOf";
    private const string ByRevision = "Revision";

    /// <summary>The restores of the piped keys. They wait until all keys are checked, so that a refused key
    /// does not leave a mix of two states.</summary>
    private readonly List<(string Key, KvConnection Connection, Action Write)> _checked = [];

    /// <summary>The state that was read for the current key; null if the parameters say it all.</summary>
    private string? _point;

    /// <summary>The revision that was read from the cluster's history; 0 for a backup.</summary>
    private long _historyRevision;

    private ClusterBackups? _backups;

    /// <summary>The key, or a folder if it ends in '/'. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>The time of the earlier state, with a precision of one second.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByTime)]
    [TimeTransformation]
    public DateTime AsOf { get; set; }

    /// <summary>The revision of the earlier state.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByRevision)]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>The directory or URL of the backup to read. By default, the state comes from the cluster's history or, if that no
    /// longer has it, from the cluster's current or earlier backup that has it.</summary>
    [Parameter]
    [NotEmpty]
    public string? From { get; set; }

    /// <summary>The file with the keys of an encrypted backup. By default, the one that Enable-KvBackup has
    /// saved on this computer.</summary>
    [Parameter]
    [NotEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>If the backup is damaged, uses what is left. No key is removed then, because the backup may have lost it.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [UnsetTransformation(false)]
    public SwitchParameter AllowPartial { get; set; }

    /// <summary>The kvnode program that reads the backup. By default, it is searched for in the variable KVNODE, the folder next
    /// to the module's, the PATH, and the module's package.</summary>
    [Parameter]
    [NotEmpty]
    public string? NodePath { get; set; }

    /// <summary>Returns the added, changed and removed keys. -WhatIf always does.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Also shows the plain values that look like passwords. Secrets are never shown.</summary>
    [Parameter]
    public SwitchParameter ShowValue { get; set; }

    /// <summary>Also restores secrets, and removes newer ones. A single key that you name needs no
    /// switch.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeSecrets { get; set; }

    /// <summary>Leaves the keys as they are that are secrets, or were secrets in the earlier state.</summary>
    [Parameter]
    public SwitchParameter ExcludeSecrets { get; set; }

    private ClusterBackups Backups => _backups = ClusterBackups.Of(this, _backups);

    private DateTime? Time => ParameterSetName == ByTime ? AsOf : null;

    private string Target => ParameterSetName == ByTime
        ? $"{Key} as of {AsOf.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)}"
        : FormattableString.Invariant($"{Key} at revision {Revision}");

    private protected override bool FollowsInput => true;

    private SecretChoice Secrets => (IncludeSecrets.IsPresent, ExcludeSecrets.IsPresent) switch
    {
        (true, true) => throw KvValueException.Conflict(
            "-IncludeSecrets and -ExcludeSecrets cannot be used together.", endsCommand: true),
        (true, false) => SecretChoice.Include,
        (false, true) => SecretChoice.Exclude,
        _ => SecretChoice.None,
    };

    private protected override void ProcessItem() => TryWithAdvice(Key, Restore);

    private protected override void EndCommand()
    {
        foreach (var (key, connection, write) in _checked)
        {
            Use(connection);
            TryWithAdvice(key, write);
        }
    }

    private void TryWithAdvice(string key, Action step) => Try(key, () =>
    {
        try
        {
            step();
        }
        catch (KvException failure)
            when (failure.ErrorId is KvErrorId.KeyIsSecret or KvErrorId.SecretNotFound)
        {
            const string FromBackup = "For a secret that only a backup has, restore that backup into a "
                + "second cluster, and copy the secret with Get-KvSecret and Set-KvKey.";
            var advice = failure.ErrorId == KvErrorId.SecretNotFound ? FromBackup : failure.Advice;
            failure.Advice = $"{advice} To restore only the other keys, add -ExcludeSecrets.".Trim();
            throw;
        }
    });

    private void Restore()
    {
        if (LeavesOut(PipedItem))
        {
            return;
        }

        var isTyped = !IsPiped(nameof(Key));
        var isFolder = isTyped ? Selection.Parse(Key).Form == SelectionForm.Folder : Key.Last() == '/';
        var range = Prefix || isFolder
            ? KeyRange.UserPrefix(Key, isTyped)
            : KeyRange.OneKey(Key, isTyped, "For all keys with a prefix, add -Prefix.");
        _historyRevision = 0;
        var wanted = From is null ? ReadHistory(range) : ReadBackup(range, BackupAddress(From));
        if (wanted.Length == 0)
        {
            throw new KvNotFoundException(KvErrorId.KeyNotFound, $"{Target}: no keys found, so nothing was changed.")
            {
                RecommendedAction = "To remove keys, use Remove-KvKey. To restore a folder, end its name in '/'.",
            };
        }

        var intent = new RestoreIntent(range.ToRequest(), _historyRevision)
        {
            Rows = wanted,
            Secrets = Secrets,
            IsOnlyKey = range.IsSingle && !MyInvocation.ExpectingInput,
            IsIncomplete = _point?.EndsWith("incomplete", StringComparison.Ordinal) is true,
        };
        var target = _point is null ? Target : $"{Target} ({_point})";
        var review = Plan();
        if (MyInvocation.ExpectingInput)
        {
            // Piped selections may overlap, so each write needs a new plan.
            _checked.Add((Key, Used, () => Apply(Plan())));
        }
        else
        {
            Apply(review);
        }

        Review Plan()
        {
            var change = PlanChange(intent);
            RequireFolder(range, change.Differences);
            return new(change, target, wanted.Length - change.OwnKeysLeftOut, PassThru, ShowValue)
            {
                WhenEmpty = change.SecretsLeftOut > 0
                    ? $"There is nothing to do: only secrets differ from {Printable.Text(target)}."
                    : null,
            };
        }
    }

    /// <summary>Checks the differences, because a key outside the folder may exist only in the earlier
    /// state.</summary>
    private static void RequireFolder(KeyRange range, IEnumerable<Difference> differences)
    {
        var keys = differences.Select(static d => KvText.Decode(d.Key));
        if (range.FolderName is { } name
            && keys.FirstOrDefault(key => key != name && key[name.Length] != '/') is { } outsider)
        {
            throw KeyAdvice.BeyondFolder(name, "/", outsider);
        }
    }

    /// <summary>Reads the earlier state from the history or, if that no longer has it, from the cluster's backup.</summary>
    private KeyValue[] ReadHistory(KeyRange range)
    {
        try
        {
            var revision = ParameterSetName == ByTime ? Send((client, call) => client.RevisionAtAsync(AsOf, call)) : Revision;
            _point = ParameterSetName == ByTime ? FormattableString.Invariant($"revision {revision}") : null;
            KeyValue[] rows = [.. this.Rows(range.ToRequest() with { Revision = revision })];
            _historyRevision = revision;
            return rows;
        }
        catch (KvException gone) when (gone.ErrorId is KvErrorId.TimeUnknown or KvErrorId.RevisionCompacted)
        {
            WriteVerbose(gone.Message);
            var backup = BackupListing.ToRead(Backups.Timeline, Time, Revision);
            var rows = ReadBackup(range, backup?.Destination ?? FindBackup(gone.Message.TrimEnd('.')));
            _point = backup is { IsCurrent: false } ? $"{backup.Destination}, {_point}" : _point;
            return rows;
        }
    }

    /// <exception cref="KvNotFoundException">There is no backup, or the cluster does not reveal where it is.</exception>
    private string FindBackup(string reason)
    {
        try
        {
            var address = Send((client, call) => client.BackupStatusAsync(call)).Destination;
            return address.Length > 0 ? address : throw new KvNotFoundException(
                KvErrorId.BackupNotFound, "Only root can see the destination of the backup.")
            {
                RecommendedAction = "Specify the backup with -From.",
            };
        }
        catch (KvNotFoundException missing)
        {
            throw new KvNotFoundException(missing.ErrorId, $"{reason}. {missing.Message}") { RecommendedAction = missing.RecommendedAction };
        }
    }

    private KeyValue[] ReadBackup(KeyRange range, string address)
    {
        try
        {
            return RunReader(range, address);
        }
        catch (KvException failure) when (From is null && Backups.Timeline.Length == 0)
        {
            failure.Advice = "The members did not list the earlier backups. "
                + "For a state before a restore or repair, specify its backup with -From.";
            throw;
        }
        catch (KvException failure) when (Time is not null)
        {
            var advice = Backups.AdviceFor(AsOf, range) with { KeyFile = BackupKeyFile };
            failure.Advice = advice.ForRestore(address);
            throw;
        }
    }

    private KeyValue[] RunReader(KeyRange range, string address)
    {
        var keyFile = BackupKeyFile is null ? Backups.SavedKeyFile : FullPath(BackupKeyFile);
        var point = new BackupPoint(Time, Revision, keyFile, AllowPartial);
        var output = RunProgram(
            NodeProgram.Find(this, NodePath),
            $"Reading {address}",
            KvErrorId.RestoreFailed,
            ["backup", "keys", address, "--prefix=" + KvText.Decode(range.Beginning), .. point.Flags()]);
        _point = output.Point;
        var rows = GatewayJson.Read<RangeResponse>(new StringReader(output.Text)).Kvs;
        return range.IsSingle ? [.. rows.Where(row => KeyBytes.Compare(row.Key, range.Start) == 0)] : rows;
    }
}
