using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Converts the plain values of a SecretManagement vault to secrets, in one revision.</summary>
[Cmdlet(VerbsData.Update, "KvVault", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvKey))]
public sealed class UpdateKvVaultCommand : ChangeCommandBase
{
    /// <summary>The parameter Prefix of the vault.</summary>
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = "secrets/";

    private protected override void ProcessItem() => Try(Prefix, () =>
    {
        var range = KeyRange.Prefix(Prefix.TrimEnd('/') + "/value/");
        var rows = this.Rows(range.ToRequest()).ToList();
        if (rows.Count == 0)
        {
            var message = $"There is no vault with the prefix '{Prefix}'. Pass the vault's parameter Prefix.";
            throw new KvNotFoundException(KvErrorId.KeyNotFound, message);
        }

        rows.RemoveAll(static row => SecretValues.IsReference(row.Value));
        var writes = rows.ConvertAll(SecretOf);
        if (rows.Count > 0 && ShouldProcess(range.Description, $"Convert {rows.Count} values to secrets"))
        {
            Convert(rows, writes);
        }
    });

    private static KeyWrite SecretOf(KeyValue row)
    {
        var key = KvText.Decode(row.Key);
        var secret = VaultSecret.Parse(KvText.Decode(row.Value)) ?? throw new KvValueException(
            KvErrorId.ValueNotJson,
            ErrorCategory.InvalidData,
            $"The key '{key}' was not written by the vault, so nothing was converted. "
            + "Remove the key, or write it with Set-KvKey -Secret.");
        if (secret.Bytes.Length > SecretValues.BytesMax)
        {
            throw new KvValueException(
                KvErrorId.RequestTooLarge,
                ErrorCategory.LimitsExceeded,
                $"The value of '{key}' exceeds the limit of {SecretValues.BytesMax >> 10} KiB for a secret, "
                + "so nothing was converted. Split the value, or move it out of the vault.");
        }

        return new(row.Key, secret.Bytes, secret.Type);
    }

    private void Convert(List<KeyValue> rows, List<KeyWrite> writes)
    {
        var writer = NewWriter();
        var puts = Run(writer, call => KeyWrite.PrepareAsync(Used.Client.Core, writes, call));
        var differences = rows.Zip(puts, static (row, put) =>
            new Difference(row, new() { Key = row.Key, Value = put.Value, Lease = row.Lease }));
        var written = Run(writer, call => writer.WriteAsync(new KeyChange([.. differences]), call));
        written.ForEach(one => WriteObject(new KvKey(one.After!, ValueForm.Text)));
    }
}
