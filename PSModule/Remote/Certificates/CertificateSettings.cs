using System;
using System.Collections.Generic;
using System.Linq;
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

    public static readonly Version FirstRelease = new(0, 6);

    /// <summary>Returns where the cmdlets install a certificate with its key and chain. One file can be
    /// replaced atomically. The scripts in Steps use the same name.</summary>
    public static string InstalledPath(MachineFacts machine) =>
        machine.SettingsFolder.Replace('\\', '/') + "/client-port.pfx";

    public static bool HasOwnCertificate(this SettingsText? settings) =>
        (settings?[File] ?? settings?[Store]) is not null;

    public static bool UsesInstalledFile(this SettingsText settings, MachineFacts machine) =>
        settings[File] == InstalledPath(machine);

    /// <summary>True for an operator's edit that no update has completed.</summary>
    public static bool LocksOutCmdlets(this SettingsText? settings) =>
        settings.HasOwnCertificate()
        && !"true".Equals(settings![KeepKey], StringComparison.OrdinalIgnoreCase);

    public static SettingsText KeepingKey(this SettingsText settings) =>
        settings.With(KeepKey, settings.HasOwnCertificate() ? "true" : null);

    public static SettingsText WithoutCertificate(this SettingsText settings) =>
        settings.With(Keys.Select(key => new KeyValuePair<string, string?>(key, null)));
}
