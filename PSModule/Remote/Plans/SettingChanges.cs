// Converts the table of -Setting to keys and values for kvnode.yaml.

using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Remote;

internal static class SettingChanges
{
    private static readonly Regex Managed = new(
        "^(name|host|join|(data|wal)-dir|cluster-key-file|force-new-cluster|initial-cluster.*|.*-(client|peer)-urls"
        + "|keep-cluster-key|(peer-)?cert-password-file"
        + "|(peer-)?((client-)?(cert|key)-file|trusted-ca-file|auto-tls|client-cert-auth))$",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase);

    /// <summary>True for settings that identify a member or its data, or on which the cmdlets' own access depends.</summary>
    public static bool IsManaged(string key) => Managed.IsMatch(key);

    /// <exception cref="KvNodeException">A key or a value is not allowed.</exception>
    public static SortedDictionary<string, string?> Read(IDictionary? table)
    {
        var changes = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        foreach (DictionaryEntry entry in table ?? new Hashtable())
        {
            var key = entry.Key.ToString().TrimStart('-').ToLowerInvariant();
            if (!Regex.IsMatch(key, @"^[a-z0-9-]+\z"))
            {
                throw Invalid(key, "it is not a flag of kvnode");
            }

            if (IsManaged(key))
            {
                var hint = CertificateSettings.Keys.Contains(key) ? ". Use -CertificateFile" : null;
                throw Invalid(
                    key, "the cmdlet manages members, addresses, certificates and the data directory" + hint);
            }

            changes[key] = Text(key, entry.Value);
        }

        if (changes.TryGetValue(CertificateSettings.Store, out var store))
        {
            // A store replaces the files, and the issuer means nothing without a store.
            string[] obsolete = store is null
                ? [CertificateSettings.StoreIssuer]
                : [CertificateSettings.File, CertificateSettings.KeyFile, CertificateSettings.PasswordFile];
            Array.ForEach(obsolete, key => changes[key] = null);
        }

        return changes;
    }

    private static string? Text(string key, object? value) => KvValue.Plain(value) switch
    {
        null or "" => null,
        bool flag => flag ? "true" : "false",
        TimeSpan time => FormattableString.Invariant($"{time.TotalSeconds:0.###}s"),
        IList list => string.Join(",", list.Cast<object>().Select(item => Text(key, item))),
        var plain and (IConvertible or Uri) => FormattableString.Invariant($"{plain}"),
        _ => throw Invalid(key, "its value must be text, a number, a Boolean, a time span or a list"),
    };

    private static KvNodeException Invalid(string key, string reason) =>
        new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, $"-Setting cannot set '{key}': {reason}.") { EndsCommand = true };
}
