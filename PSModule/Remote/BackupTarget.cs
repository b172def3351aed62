using System.Linq;
using System.Management.Automation;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Common.Net;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The destination of a backup, its keys, and the file with the credentials for a bucket. Each is
/// null if there is none.</summary>
internal sealed record BackupTarget(string? Destination, byte[]? Key, byte[]? Credentials)
{
    public static readonly BackupTarget None = new(null, null, null);

    public string? Folder => FolderOf(Destination);

    public static string? FolderOf(string? address) => address?.Contains("://") == false ? address : null;

    /// <summary>Hides the credentials in a URL.</summary>
    public static string Shown(string text) => Regex.Replace(text, "(?<=://).*@", string.Empty);

    /// <summary>Returns a new destination next to an old one, or within the root of a disk or
    /// bucket.</summary>
    public static string After(string address, string stamp, bool isRoot = false)
    {
        var at = FolderOf(address) is null ? address.IndexOf('?') : -1;
        var query = at >= 0 ? address.Substring(at) : string.Empty;
        var path = address.Substring(0, address.Length - query.Length).TrimEnd('/', '\\');
        var stem = isRoot || Regex.IsMatch(path, "^s3://[^/]*$")
            ? path + "/kv"
            : Regex.Replace(path, @"-\d{8}-\d{6}$", string.Empty);
        return $"{stem}-{stamp}{query}";
    }

    /// <summary>Reads the keys of a backup in any encoding.</summary>
    public static byte[] ReadKey(string path) =>
        SettingsText.FromBytes(BoundedInput.ReadBytes(path)).ToBytes();

    public static string[] KeysIn(byte[]? file) =>
        file is null ? [] : SettingsText.FromBytes(file).ToString().TrimEnd().Split('\n');

    /// <summary>Returns the file from which the AWS SDK reads an access key, in all releases of Kv.</summary>
    public static byte[]? CredentialsOf(PSCredential? credential)
    {
        if (credential is null)
        {
            return null;
        }

        var id = credential.UserName.Trim();
        var secret = new NetworkCredential(null, credential.Password).Password.Trim();
        if (secret.Length == 0 || (id + secret).Any(char.IsControl))
        {
            throw new RefusalException(
                "-BackupCredential needs the id of an access key as its user, "
                + "and the secret as its password.",
                KvErrorId.ParameterConflict);
        }

        return Encoding.UTF8.GetBytes($"[default]\naws_access_key_id={id}\naws_secret_access_key={secret}\n");
    }

    public SettingsText In(SettingsText settings, MachineFacts machine) => settings
        .With("backup-to", Destination)
        .With("backup-key-file", Key is null || Destination is null ? null : machine.BackupKeyFile);

    public override string ToString() => Shown(Destination ?? "none");
}
