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

/// <summary>Computes a key's new value from its current one, and starts again after a conflict.</summary>
[Cmdlet(VerbsData.Update, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvKey))]
public sealed class UpdateKvKeyCommand : KvConnectedCommandBase, ICommented
{
    private const int PauseMaxMs = 250;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Windows PowerShell would seed it with the time, which rivals share.</summary>
    private readonly Random _random = new(Guid.NewGuid().GetHashCode());

    /// <summary>The key. No wildcards.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Returns the new value. It receives the current one, or $null, as $_ and as its first
    /// parameter, and may run several times.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>What the script receives instead of $null if the key does not exist.</summary>
    [Parameter]
    public object? Default { get; set; }

    /// <summary>Parses the current value as JSON, and stores the new one as JSON.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>The maximum nesting depth for -AsJson.</summary>
    [Parameter]
    [ValidateRange(1, 128)]
    public int Depth { get; set; } = KvValue.DepthDefault;

    /// <summary>Returns the key with its new value.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [ValidateLength(0, ChangeCommandBase.CommentLengthMax)]
    public string? Comment { get; set; }

    private protected override bool FollowsInput => true;

    private ValueForm Form => AsJson ? ValueForm.Json : ValueForm.Text;

    /// <inheritdoc/>
    protected override void ProcessRecord() => Try(Key, () =>
    {
        if (!ShouldProcess($"key '{Key}'", "Update"))
        {
            return;
        }

        var row = Update();
        if (PassThru)
        {
            WriteObject(new KvKey(row, Form));
        }
    });

    private KeyValue Update()
    {
        var read = new RangeRequest { Key = KvText.Encode(Key) };
        var deadline = new Deadline(Used.Client.Core.Runtime, GivenTimeout ?? Patience);
        for (var pause = 4; ; pause = Math.Min(2 * pause, PauseMaxMs))
        {
            var current = Send((client, call) => client.RangeAsync(read, call)).Kvs.FirstOrDefault();
            var value = Compute(current);
            if (AsJson && current is not null)
            {
                var (before, after) = (KvText.Decode(current.Value), KvText.Decode(value));
                value = KvText.Encode(JsonObjects.KeepNumbers(before, after));
            }

            if (current is not null && value.SequenceEqual(current.Value))
            {
                return current;
            }

            var put = new PutRequest { Key = read.Key, Value = value, IgnoreLease = current is not null };
            var request = new TxnRequest
            {
                Compare = [Compare.ModifiedAt(read.Key, current?.ModRevision ?? 0)],
                Success = [new() { Put = put }, new() { Range = read }],
            };

            // Only a response proves a conflict. After any error, the write may have been applied.
            var response = Send((client, call) => client.TxnAsync(request, call));
            if (response.Succeeded)
            {
                return response.Responses[1].Range!.Kvs[0];
            }

            if (deadline.IsOver)
            {
                throw new KvConflictException(
                    $"The key '{Key}' changed during every attempt. Nothing was written.", null);
            }

            Pause(TimeSpan.FromMilliseconds(_random.Next(pause)));
        }
    }

    private byte[] Compute(KeyValue? current)
    {
        var stored = current?.Value ?? (Default is null ? null : KvValue.Write(Default, AsJson, Depth));
        var value = stored is null ? null : KvValue.Read(stored, Form, Key);
        var arithmetic = AsJson ? null : new TextArithmetic(ScriptBlock!, GetVariableValue);
        if (arithmetic is not null && value is string text)
        {
            value = arithmetic.Convert(text, Key);
        }

        // A script that continued after an error would return a wrong value.
        List<PSVariable> variables = [new("_", value), new("ErrorActionPreference", ActionPreference.Stop)];
        var output = ScriptBlock!.InvokeWithContext(null, variables, [value]);
        if (IsList(value, [.. output.Select(KvValue.Plain)]))
        {
            return KvValue.Write(output.ToArray(), AsJson, Depth);
        }

        if (output.Count != 1 || output[0] is null)
        {
            throw new KvValueException(
                KvErrorId.ValueNotText,
                ErrorCategory.InvalidResult,
                $"The script must return one value for '{Key}', but returned "
                + $"{output.Count(item => item is not null)}. Nothing was written.");
        }

        arithmetic?.CheckResult(value, output[0].BaseObject, Key);
        return KvValue.Write(output[0], AsJson, Depth);
    }

    /// <summary>PowerShell returns a list as its items, so only the old value tells whether one item is the
    /// whole result.</summary>
    private bool IsList(object? old, object?[] output) => output.Length switch
    {
        0 => false,
        1 => old is IList items && output[0] is { } one && (one is not IList || items.Contains(one)),
        _ => AsJson && old is IList or null,
    };
}
