// Implements Get-Content, Set-Content and Add-Content for the values of keys.

using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Provider;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Provider;

/// <content>Content.</content>
public sealed partial class KvStoreProvider
{
    /// <inheritdoc/>
    public IContentReader? GetContentReader(string path)
    {
        var item = ItemPath.Parse(path);
        var (isSelected, row) = (Filters.Selects(item.Name), Row(item));

        // Without parameters, the caller is the variable ${kv:/path}, which is null if there is no key.
        if (isSelected && row is null && DynamicParameters is not null)
        {
            var failure = IsFolder(item) ? NotAKey(item) : KeyAdvice.NotFound(item.Key);
            WriteError(failure.ToErrorRecord(item.Text));
        }

        if (isSelected && SecretValues.IsReference(row?.Value))
        {
            var refusal = KvValueException.Secret(KvText.Decode(item.Key)).ToErrorRecord(item.Text);
            if (DynamicParameters is null)
            {
                // The variable ignores reported errors.
                EndScript(refusal);
            }

            Fail(refusal);
            return null;
        }

        var form = DynamicParameters as ContentReaderParameters;
        return isSelected && row is not null ? new KvContentReader(row.Value, item.Text, form) : null;
    }

    /// <inheritdoc/>
    public object GetContentReaderDynamicParameters(string path) => new ContentReaderParameters();

    /// <inheritdoc/>
    public IContentWriter? GetContentWriter(string path)
    {
        // Without parameters, the caller is the variable ${kv:/path}, whose write is a whole command.
        _command = DriveCommand.Of(DynamicParameters ?? this);
        var item = ItemPath.Parse(path);
        return Filters.Selects(item.Name) && ShouldProcess(item, "Set content")
            ? new KvContentWriter(
                DynamicParameters as ContentWriterParameters,
                value => Store(path, value),
                (value, isLine) => Change(path, _ => Append(item, value(), isLine)))
            : null;
    }

    /// <inheritdoc/>
    public object GetContentWriterDynamicParameters(string path) => new ContentWriterParameters();

    /// <summary>Deliberately not supported: Set-Content would clear the value before writing the new one, and watchers would see
    /// both changes. Without it, Set-Content only writes.</summary>
    /// <exception cref="PSNotSupportedException">Always.</exception>
    public void ClearContent(string path)
    {
        var failure = new PSNotSupportedException(
            "Clear-Content is not supported here. Use Clear-Item to store an empty value.");

        // Set-Content ignores both the error and the exception.
        Fail(new ErrorRecord(failure, "NotSupported", ErrorCategory.NotImplemented, path));
        throw failure;
    }

    /// <inheritdoc/>
    public object? ClearContentDynamicParameters(string path) => null;

    private void Store(string path, Func<byte[]> value) => Change(path, item =>
    {
        try
        {
            Put(item, value(), false);
        }
        catch (KvException failure) when (DynamicParameters is null)
        {
            // The caller is the variable ${kv:/path}, which ignores reported errors, or a Set-Content with a
            // piped path, which ignores exceptions.
            Fail(failure.ToErrorRecord(item.Text));
            EndScript(failure.ToErrorRecord(item.Text));
        }
    });

    /// <summary>Appends to the current value atomically, so that parallel appends are not lost.</summary>
    private void Append(ItemPath item, byte[] added, bool isLine)
    {
        var key = item.MayBeKey ? item.Key : throw NotAKey(item);
        for (var row = Row(item); ;)
        {
            var before = row?.Value ?? [];
            byte[] between = isLine && before.Length > 0 && before[before.Length - 1] != '\n' ? [(byte)'\n'] : [];
            var value = KvValue.RequirePlain(key, [.. before, .. between, .. added]);
            var put = new PutRequest { Key = key, Value = value, Lease = row?.Lease ?? 0 };
            var request = new TxnRequest
            {
                Compare = [Compare.ModifiedAt(key, row?.ModRevision ?? 0)],
                Success = [new RequestOp { Put = put }],
                Failure = [new RequestOp { Range = new RangeRequest { Key = key } }],
            };
            var answer = Send(item, (client, call) => client.TxnAsync(request, call));
            if (answer.Succeeded)
            {
                return;
            }

            row = answer.Responses[0].Range!.Kvs.FirstOrDefault();
        }
    }
}
