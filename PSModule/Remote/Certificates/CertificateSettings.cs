using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The settings with which a client port has its own certificate instead of the cluster
/// key's.</summary>
internal static class CertificateSettings
{
    public const string File = "cert-file";
    public const string KeyFile = "key-file";
    public const string PasswordFile = "cert-password-file";
    public const string Store = "cert-store";
    public const string StoreIssuer = "cert-store-issuer";

    /// <summary>Without this setting, the cmdlets could not log in.</summary>
    public const string KeepKey = "keep-cluster-key";

    public static readonly string[] Keys = [File, KeyFile, PasswordFile, Store, StoreIssuer, KeepKey];

    /// <summary>etcd's form of the settings, which the cmdlets do not edit.</summary>
    private static readonly Regex CertificateInSection = new(
        @"^client-transport-security *:.*\n(([ \t#].*)?\n)*?[ \t]+(cert-file *: *[^\s#]|auto-tls *: *true)",
        RegexOptions.Multiline | RegexOptions.CultureInvariant);

    /// <summary>Returns where the cmdlets install a certificate with its key and chain. One file can be
    /// replaced atomically. The scripts in Steps use the same name.</summary>
    public static string InstalledPath(MachineFacts machine) =>
        machine.SettingsFolder.Replace('\\', '/') + "/client-port.pfx";

    public static bool HasOwnCertificate(this SettingsText? settings) =>
        (settings?[File] ?? settings?[Store]) is not null;

    public static bool UsesInstalledFile(this SettingsText settings, MachineFacts machine) =>
        settings[File] == InstalledPath(machine);

    /// <summary>True if an operator's edit takes the cluster key from the client port.</summary>
    public static bool LocksOutCmdlets(this SettingsText? settings) =>
        settings is not null
        && ((settings.HasOwnCertificate() && !IsTrue(settings[KeepKey]))
            || IsTrue(settings["auto-tls"])
            || CertificateInSection.IsMatch(settings.ToString()));

    public static SettingsText KeepingKey(this SettingsText settings) =>
        settings.With(KeepKey, settings.HasOwnCertificate() ? "true" : null);

    public static SettingsText WithoutCertificate(this SettingsText settings) =>
        settings.With(Keys.Select(key => new KeyValuePair<string, string?>(key, null)));

    private static bool IsTrue(string? value) => "true".Equals(value, StringComparison.OrdinalIgnoreCase);
}
