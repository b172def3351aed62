using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Checks keys that have passed through Export-Csv, ConvertTo-Json or Export-Clixml.</summary>
internal static class SavedRows
{
    private const char ReplacementCharacter = '\uFFFD';

    /// <exception cref="KvValueException">The file could not hold the value of the piped key.</exception>
    public static void RequireValue(object? piped, string key)
    {
        if (piped is not PSObject { BaseObject: PSCustomObject } row)
        {
            return;
        }

        var value = KvValue.Plain(row.Properties[nameof(KvRow.Value)]?.Value);
        var mark = row.Properties[nameof(KvRow.IsSecret)]?.Value;
        var isSecret = bool.TryParse($"{mark}", out var flag) && flag;
        if (isSecret && value is null or "" or (PSObject and not KvSecretValue))
        {
            const string Advice = "The piped row lacks its text. Leave the row out with "
                + "Where-Object IsSecret -NE $true, or copy the secret with Get-KvSecret and Set-KvKey.";
            throw KvValueException.Secret(row.Properties[nameof(KvRow.Key)]?.Value as string ?? key, Advice);
        }

        if (value is string text && text.IndexOf(ReplacementCharacter) >= 0
            && LanguagePrimitives.TryConvertTo(row.Properties[nameof(KvRow.ValueSize)]?.Value, out int size)
            && size > 0 && size != KvText.Encode(text).Length)
        {
            throw new KvValueException(
                KvErrorId.ValueNotText,
                ErrorCategory.InvalidData,
                $"The value of '{key}' is not text, so the file has damaged it. Copy such keys with "
                + "Export-KvKey and Import-KvKey.");
        }
    }
}
