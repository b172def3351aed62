using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Updates keys to match files, piped keys or a plan. Writes only the differences, in one revision,
/// and only if the keys have not changed since the comparison.</summary>
[Cmdlet(VerbsData.Sync, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = ByPath)]
[OutputType(typeof(KvFileDifference))]
public sealed class SyncKvKeyCommand : KeyFileCommandBase
{
    private const string ByRow = "InputObject";
    private const string ByPlan = "Plan";

    private PipedKeys? _piped;

    /// <summary>Keys from Get-KvKey, usually of another cluster. They must begin with -Prefix.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByRow, ValueFromPipeline = true)]
    [ValidateNotNull]
    public KvKey[] InputObject { get; set; } = [];

    /// <summary>Applies exactly the differences that -OutPlan has saved in this file.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPlan, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    public string? Plan { get; set; }

    /// <summary>Saves the differences in this file and returns them, instead of writing them.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [ValidateNotNullOrEmpty]
    public string? OutPlan { get; set; }

    /// <summary>The prefix to add to each key. Other keys are never changed.</summary>
    [Parameter(Position = 1, ParameterSetName = ByPath)]
    [Parameter(Position = 1, ParameterSetName = ByLiteralPath)]
    [Parameter(Position = 1, ParameterSetName = ByRow)]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>Removes the keys with -Prefix that are not in the files.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [UnsetTransformation(false)]
    public SwitchParameter Delete { get; set; }

    /// <summary>Also changes and removes keys with a lease, such as locks. A changed key loses its lease.</summary>
    [Parameter(ParameterSetName = ByPath)]
    [Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByRow)]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeLeased { get; set; }

    /// <summary>Returns the added, changed and removed keys. -WhatIf always does.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override string? ConflictAdvice =>
        Plan is null ? null : "Save a new plan with Sync-KvKey -OutPlan, and review it.";

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        _piped = new((IList)GetVariableValue("global:Error"));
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

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (ParameterSetName == ByRow)
        {
            OrEnd(null, () => Array.ForEach(InputObject, key => _piped!.Add(key, IncludeLeased)));
        }
        else if (ParameterSetName == ByPlan)
        {
            OrEnd(Plan, () => ApplyPlan(FullPath(Plan!)));
        }
        else
        {
            base.ProcessRecord();
        }
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        if (Plan is not null)
        {
            return;
        }

        if (Files.Count == 0)
        {
            OrEnd(null, SyncPiped);
        }
        else
        {
            OrEnd(string.Join(", ", Files), SyncFiles);
        }
    }

    private static KvFileDifference Describe(Difference one, string? source) =>
        new(one.Before, one.After, source);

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
        var prefix = new KeyPrefix(Prefix, Separator);
        var layers =
            ReadLayers((file, key) => file.IsExact ? RequirePrefix(file.FullName, key) : prefix.KeyOf(key));
        Sync(
            string.Join(", ", Files), [.. layers.Rows().Select(static one => one.Row)], layers,
            layers.IsSkipped);
    }

    private void SyncPiped()
    {
        const string Target = "the piped keys";
        var wanted = _piped!.Complete();
        wanted.ForEach(row => RequirePrefix("The pipeline", KvText.Decode(row.Key)));
        foreach (var key in _piped.Skipped)
        {
            WriteVerbose($"Skipped the piped key '{Printable.Line(key)}' because it has a lease.");
        }

        Sync(Target, wanted, new(Separator), _piped.Skipped.Contains);
    }

    private void Sync(string target, List<KeyValue> wanted, KeyLayers layers, Func<string, bool> isSkipped)
    {
        if (Delete && wanted.Count == 0)
        {
            throw new KvValueException(
                KvErrorId.ExportInvalid, ErrorCategory.InvalidData, $"{target}: no keys found, so nothing was removed.")
            {
                RecommendedAction = "To remove all keys with a prefix, use Remove-KvKey -Prefix.",
            };
        }

        var scope = KvText.Encode(ScopeOf(wanted));
        var stored = Send((client, call) =>
        {
            // Otherwise only the wanted keys and the stored items of their lists matter.
            var reader = new KeyReader(client.Core, call);
            return Delete || OutPlan is not null
                ? reader.ReadAsync(KeyBytes.PrefixRange(scope))
                : reader.ReadAsync(
                    wanted.Select(static row => new RangeRequest { Key = row.Key })
                        .Concat(layers.ReplacedRanges()));
        });
        var differences = Difference.Pairs(stored, wanted).Where(IsDifferent).ToList();
        var skipped = IncludeLeased ? 0 : SpareLeased(differences);
        var review = new Review(new(differences), target, wanted.Count - skipped, PassThru)
        {
            Describe = one => Describe(one, SourceOf(one)),
        };
        if (OutPlan is null)
        {
            Apply(review);
        }
        else
        {
            SavePlan(
                FullPath(OutPlan), review, SyncPlan.Of(Used.Client.Cluster.Id, scope, stored, review.Change));
        }

        string? SourceOf(Difference one) =>
            layers.Values.TryGetValue(KvText.Decode(one.Key), out var value) ? value.Path : null;

        bool IsDifferent(Difference one)
        {
            if (one.After is not null)
            {
                return one.ChangesValue;
            }

            var key = KvText.Decode(one.Key);
            return (Delete || layers.Replaces(key)) && !isSkipped(key);
        }
    }

    /// <summary>The prefix app means the folder app/, unless a wanted key is outside that.</summary>
    private string ScopeOf(List<KeyValue> wanted)
    {
        var folder = KeyRange.IsFolderName(Prefix) ? Prefix + Separator : Prefix;
        var isInside =
            wanted.TrueForAll(row => KvText.Decode(row.Key).StartsWith(folder, StringComparison.Ordinal));
        return isInside && !Delete ? folder : Prefix;
    }

    private void SavePlan(string path, Review review, SyncPlan plan)
    {
        if (Files.Contains(path))
        {
            throw KvValueException.InvalidArgument($"The plan would replace its source file '{path}'.");
        }

        plan.Comment = Comment;
        Emit(review, review.Change.Differences);
        Check(review.Change, isForOtherUser: true);
        if (ShouldProcess(path, "Save the plan"))
        {
            WriteFile(path, mayReplace: true, part =>
            {
                File.WriteAllBytes(part, GatewayJson.Write(plan));
                return true;
            });
            Say($"Saved the plan for {Used}: {review.Summary}.");
        }
    }

    private void ApplyPlan(string path)
    {
        var (plan, writer, client) = (SyncPlan.Read(path), NewWriter(), Used.Client.Core);
        Comment = IsTyped(nameof(Comment)) ? Comment : plan.Comment;
        var change = Run(writer, call => plan.VerifyAsync(client, call));
        var review = new Review(change, $"the plan {path}", plan.Puts.Length + plan.Deletes.Length, PassThru)
        {
            Describe = static one => Describe(one, null),
        };

        // A claim may come or go between the check and the write, so a conflict repeats the check.
        var isFirst = true;
        Apply(review, () => Run(writer, call => writer.WriteAsync(
            () =>
            {
                var planning = isFirst ? Task.FromResult(change) : plan.VerifyAsync(client, call);
                isFirst = false;
                return planning;
            },
            call)));
    }

    /// <summary>Drops the differences of keys with a lease, which belong to running programs. Returns how many of these keys are in
    /// the files.</summary>
    private int SpareLeased(List<Difference> differences)
    {
        var leased = differences.FindAll(static one => one.HadLease);
        foreach (var (before, after) in leased)
        {
            // Locks next to the settings are normal, but a value that is not deployed needs attention.
            Action<string> write = after is null ? WriteVerbose : WriteWarning;
            write($"Skipped the key '{Printable.Line(KvText.Decode(before!.Key))}' because it has a lease. To include it, add -IncludeLeased.");
        }

        differences.RemoveAll(static one => one.HadLease);
        return leased.Count(static d => d.After is not null);
    }

    /// <summary>Piped keys and the format Exact have full names, so -Prefix only limits which keys may
    /// change.</summary>
    private string RequirePrefix(string source, string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal)
        ? key
        : throw KeyFile.Invalid($"{source}: the key '{key}' does not begin with '{Prefix}'.");
}
