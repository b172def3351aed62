using System;
using System.Collections;
using System.Collections.Generic;
using System.Collections.ObjectModel;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Computes a key's new value from its current one, and starts again after a conflict.</summary>
[Cmdlet(VerbsData.Update, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvKey))]
public sealed class UpdateKvKeyCommand : KvConnectedCommandBase, ICommented
{
    private const int PauseMaxMs = 250;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);

    /// <summary>Windows PowerShell would seed it with the time, which rivals share.</summary>
    private readonly Random _random = new(Guid.NewGuid().GetHashCode());

    /// <summary>The key. No wildcards.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>Returns the new value. It receives the current one, or $null, as $_ and as its first
    /// parameter, and may run several times.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [AllowNull]
    [NotEmpty]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>What the script receives instead of $null if the key does not exist.</summary>
    [Parameter]
    public object? Default { get; set; }

    /// <summary>Parses the current value as JSON, and stores the new one as JSON.</summary>
    [Parameter]
    public SwitchParameter AsJson { get; set; }

    /// <summary>Passes the current value as text, even if it is a number.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter AsText { get; set; }

    /// <summary>The maximum nesting depth for -AsJson.</summary>
    [Parameter]
    [Within(1, 128)]
    public int Depth { get; set; } = KvValue.DepthDefault;

    /// <summary>Returns the key with its new value.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    private protected override bool FollowsInput => true;

    private ValueForm Form => AsJson ? ValueForm.Json : ValueForm.Text;

    private protected override void ProcessItem() => Try(Key, () =>
    {
        if (AsText && AsJson)
        {
            throw KvValueException.Conflict("-AsText and -AsJson cannot be used together.");
        }

        if (LeavesOut(PipedItem) || !ShouldProcess($"key '{Key}'", "Update"))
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
        var deadline = new Deadline(Used.Client.Core.Runtime, GivenTimeout ?? TimeLimit);
        for (var pause = 4; ; pause = Math.Min(2 * pause, PauseMaxMs))
        {
            var current = Send((client, call) => client.RangeAsync(read, call)).Kvs.FirstOrDefault();
            if (SecretValues.IsReference(current?.Value))
            {
                throw KvValueException.Secret(Key, "Use Get-KvSecret, and Set-KvKey -IfModRevision.");
            }

            var value = KvValue.RequirePlain(read.Key, Compute(current));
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
        var number = !AsJson && !AsText && value is string text ? PlainNumber.Parse(text) : null;
        value = number ?? value;
        var output = Run(value, number is not null);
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

        return KvValue.Write(AsJson || AsText ? output[0] : Checked(value, output[0]), AsJson, Depth);
    }

    private Collection<PSObject> Run(object? value, bool isNumber)
    {
        // A script that continued after an error would return a wrong value.
        List<PSVariable> variables = [new("_", value), new("ErrorActionPreference", ActionPreference.Stop)];
        try
        {
            return ScriptBlock!.InvokeWithContext(null, variables, [value]);
        }
        catch (RuntimeException failure) when (failure is not PipelineStoppedException)
        {
            var error = new ErrorRecord(failure.ErrorRecord, failure);
            var isOwnError = failure.WasThrownFromThrowStatement || failure is ActionPreferenceStopException;
            if (isNumber && !isOwnError)
            {
                error.ErrorDetails = new(
                    $"{error.Exception.Message.TrimEnd('.')}. The script received the value of "
                    + $"'{Printable.Line(Key)}' as a number. To receive text, add -AsText.");
            }

            End(error);
            throw;
        }
    }

    /// <summary>Returns the value to store. A number gets its plain spelling, because the next update would
    /// receive the 2.0 of 1.5 + 0.5 as text.</summary>
    /// <exception cref="KvValueException">The result of a calculation is wrong.</exception>
    private object? Checked(object? old, PSObject output)
    {
        var result = KvValue.AsTyped(output);
        if (old is string before)
        {
            if (result is string after && HasAppendedDigits(before, after))
            {
                throw KvValueException.InvalidArgument(
                    $"The value of '{Key}' is text, because it is not a number in its plain spelling, and "
                    + "the script has appended digits to it. Nothing was written. To calculate, write "
                    + "[decimal] $_. To append text, add -AsText.");
            }

            return result;
        }

        var plain = PlainNumber.Format(
            PlainNumber.ToDouble(old) is { } operand ? PlainNumber.Round(result, operand) : result);
        if (plain is null && result is double && old is not null)
        {
            throw KvValueException.InvalidArgument(
                $"The result for '{Key}' is too large or too small to be exact. Nothing was written. "
                + "Calculate with [bigint] $_ or [decimal] $_.");
        }

        return plain ?? result;
    }

    /// <summary>For the text 1.10, { $_ + 1 } returns 1.101, and { $_ * 2 } returns 1.101.10.</summary>
    private static bool HasAppendedDigits(string before, string after) =>
        after.Length > before.Length
        && after.StartsWith(before, StringComparison.Ordinal)
        && char.IsDigit(after[before.Length])
        && PlainNumber.IsNumeric(before);

    /// <summary>PowerShell returns a list as its items, so only the old value tells whether one item is the
    /// whole result.</summary>
    private bool IsList(object? old, object?[] output) => output.Length switch
    {
        0 => false,
        1 => old is IList items && output[0] is { } one && (one is not IList || items.Contains(one)),
        _ => AsJson && old is IList or null,
    };
}
