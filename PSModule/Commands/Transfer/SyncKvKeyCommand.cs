using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Updates keys to match files, other keys or a plan. Writes only the differences, in one revision,
/// and only if the keys have not changed since the comparison.</summary>
[Cmdlet(VerbsData.Sync, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = ByPath)]
[OutputType(typeof(KvFileDifference))]
public sealed partial class SyncKvKeyCommand : KeyFileCommandBase
{
    private const string ByRow = "InputObject";
    private const string ByPlan = "Plan";
    private const string BySource = "SourcePrefix";

    private readonly PipedKeys _piped = new();
    private readonly HashSet<string> _sources = [];
    private KvSession? _reading;

    /// <summary>Keys from Get-KvKey, usually of another cluster. They must begin with -Prefix.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByRow, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvKey[] InputObject { get; set; } = [];

    /// <summary>A folder of the same cluster, whose keys take the place of a file.</summary>
    [Parameter(Mandatory = true, ParameterSetName = BySource, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string? SourcePrefix { get; set; }

    /// <summary>Leaves out the secrets below -SourcePrefix. The keys of the same names below -Prefix stay as
    /// they are.</summary>
    [Parameter(ParameterSetName = BySource)]
    public SwitchParameter ExcludeSecrets { get; set; }

    /// <summary>Applies exactly the differences that -OutPlan has saved in this file.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPlan, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? Plan { get; set; }

    /// <summary>Applies the plan only if it has this digest, which its review has shown.</summary>
    [Parameter(ParameterSetName = ByPlan)]
    [AllowEmptyString]
    [AllowNull]
    [ValueTextTransformation]
    public string? Digest { get; set; }

    /// <summary>Saves the differences in this file and returns them, instead of writing them.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [Parameter(ParameterSetName = BySource)]
    [NotEmpty]
    public string? OutPlan { get; set; }

    /// <summary>The prefix to add to each key. Other keys are never changed.</summary>
    [Parameter(Position = 1, ParameterSetName = ByPath)]
    [Parameter(Position = 1, ParameterSetName = ByLiteralPath)]
    [Parameter(Position = 1, ParameterSetName = ByRow)]
    [Parameter(Position = 1, ParameterSetName = BySource)]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>Removes the keys with -Prefix that are not in the files, except for secrets.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [Parameter(ParameterSetName = BySource)]
    [UnsetTransformation(false)]
    public SwitchParameter Delete { get; set; }

    /// <summary>Also overwrites expiring keys, and with -Delete removes them. Writes expiring keys from
    /// the pipeline or from -SourcePrefix as permanent keys.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [Parameter(ParameterSetName = BySource)]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeLeased { get; set; }

    /// <summary>Returns the added, changed and removed keys. -WhatIf always does.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Also shows the plain values that look like passwords. Secrets are never shown.</summary>
    [Parameter]
    public SwitchParameter ShowValue { get; set; }

    private KeyPrefix Destination => field ??= new(Prefix, Separator);

    private protected override string? ConflictAdvice =>
        Plan is null ? null : "Save a new plan with Sync-KvKey -OutPlan, and review it.";

    private protected override void BeginCommand()
    {
        base.BeginCommand();
        if (MyInvocation.ExpectingInput)
        {
            _reading = Session;
            _reading.CompleteInputs++;
        }

        if (OutPlan is not null && !IsTyped(nameof(Prefix)))
        {
            const string Message =
                "-OutPlan needs a -Prefix, below which nothing may change until the plan is applied.";
            End(
                new KvValueException(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, Message),
                OutPlan);
        }

        if (string.IsNullOrEmpty(Prefix) && IsTyped(nameof(Prefix)))
        {
            End(KvValueException.InvalidArgument("The prefix is empty. Omit it to use none."), null);
        }

        if (Delete && !Prefix.EndsWith(Separator, StringComparison.Ordinal) && Prefix.LastOrDefault() != '/')
        {
            End(
                new KvValueException(
                    KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, $"-Delete needs a -Prefix that ends in '{Separator}', so that it cannot remove keys outside a folder."),
                Prefix);
        }
    }

    private protected override void ProcessItem()
    {
        if (ParameterSetName == ByRow && Delete && Array.Exists(InputObject, key => key.Text is not null))
        {
            const string Message = "With -Delete, pipe the keys from Get-KvKey. The items of a drive would "
                + "not show that a path is mistyped, and its keys would be removed.";
            End(KvValueException.Conflict(Message), PipedItem);
        }
        else if (ParameterSetName == ByRow)
        {
            var keys = InputObject.Where(key => !LeavesOut(key)).ToList();
            OrEnd(null, () => keys.ForEach(key => _piped.Add(key, IncludeLeased, Used)));
        }
        else if (ParameterSetName == ByPlan)
        {
            OrEnd(Plan, () => ApplyPlan(FullPath(Plan!)));
        }
        else if (ParameterSetName == BySource)
        {
            _sources.Add(SourcePrefix!);
        }
        else if (Delete && (IsPiped(nameof(Path)) || IsPiped(nameof(LiteralPath))))
        {
            const string Message = "With -Delete, name the files in -Path. A pipeline would not show that a "
                + "file is missing, and its keys would be removed.";
            End(KvValueException.Conflict(Message), PipedItem);
        }
        else
        {
            base.ProcessItem();
        }
    }

    private protected override void EndCommand()
    {
        EndInput();
        if (Plan is not null)
        {
            return;
        }

        if (_sources.Count > 0)
        {
            OrEnd(string.Join(", ", _sources), SyncSource);
        }
        else if (Files.Count == 0)
        {
            OrEnd(null, SyncPiped);
        }
        else
        {
            OrEnd(string.Join(", ", Files), SyncFiles);
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        EndInput();
        base.Dispose(disposing);
    }

    private void EndInput()
    {
        _reading?.CompleteInputs -= 1;
        _reading = null;
    }

    private void OrEnd(string? target, Action act)
    {
        try
        {
            Reading(act);
        }
        catch (KvException failure)
        {
            End(failure, target);
        }
    }

    private void SyncFiles()
    {
        var layers = ReadLayers(
            (file, key) => file.IsExact ? RequirePrefix(file.FullName, key) : Destination.KeyOf(key));
        Sync(string.Join(", ", Files), layers.Rows(), layers.Tree, layers.Values);
    }

    private void SyncPiped()
    {
        var wanted = _piped.Rows;
        wanted.ForEach(row => RequirePrefix("The pipeline", KvText.Decode(row.Key)));
        Sync("the piped keys", wanted, new(wanted.Select(Setting.WholeKey), Separator), []);
    }

    private void SyncSource()
    {
        var source = SourceKeys.FolderOf(_sources, Prefix, Separator);
        if (Format is not null)
        {
            throw KvValueException.Conflict("-Format is for files, and cannot be used with -SourcePrefix.");
        }

        var keys = new SourceKeys(source, Destination.Folder, Separator)
        {
            IncludesLeased = IncludeLeased,
            ExcludesSecrets = ExcludeSecrets,
        };
        var layers = new KeyLayers(Separator);
        layers.Add([Send((client, call) => keys.ReadAsync(client.Core, call))]);
        foreach (var key in keys.MissingSecrets.Select(Printable.Line))
        {
            WriteWarning($"The destination lacks the secret '{key}'. Write it with Set-KvKey -Secret.");
        }

        Sync($"the prefix '{source}'", layers.Rows(), layers.Tree, layers.Values);
    }

    /// <param name="sources">The settings of those keys whose file or folder a difference names.</param>
    private void Sync(
        string target, List<KeyValue> wanted, SettingTree files, Dictionary<string, Setting> sources)
    {
        if (Delete && wanted.Count == 0)
        {
            throw new KvValueException(
                KvErrorId.ExportInvalid, ErrorCategory.InvalidData, $"{target}: no keys found, so nothing was removed.")
            {
                RecommendedAction = "To remove all keys with a prefix, use Remove-KvKey -Prefix.",
            };
        }

        var folder = KvText.Encode(Delete ? Destination.Name : Destination.Folder);
        var intent = new SyncIntent(wanted)
        {
            Folder = Delete || OutPlan is not null ? folder : null,
            Deletes = Delete,
            IncludesLeased = Delete && IncludeLeased,
            TakesOverExpiring = IncludeLeased,
            Files = new(files, Destination.Folder),
        };
        var change = PlanChange(intent) with { AllowsLarge = Large };
        var plan = OutPlan is null ? null : SavedPlan.Of(Used.Client.Cluster.Id, intent, change);
        var digest = plan?.Digest();
        var review = new Review(change, target, wanted.Count, PassThru, ShowValue)
        {
            Describe = one => new KvFileDifference(one, SourceOf(one), digest, ShowValue)
            {
                IsFromKeys = _sources.Count > 0,
            },
        };
        if (plan is null)
        {
            Apply(review);
        }
        else
        {
            SavePlan(FullPath(OutPlan!), review, plan, digest!);
        }

        string? SourceOf(Difference one) =>
            sources.TryGetValue(KvText.Decode(one.Key), out var value) ? value.Source : null;
    }

    /// <summary>Piped keys and the format Exact have full names, so -Prefix only limits which keys may
    /// change.</summary>
    private string RequirePrefix(string source, string key) =>
        key.StartsWith(Destination.Name, StringComparison.Ordinal)
        ? key
        : throw KeyFile.Invalid($"{source}: the key '{key}' does not begin with '{Prefix}'.");
}
