using System;
using System.Collections;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Remote;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Adds the parameters for the certificates of the client ports.</summary>
public abstract class CertificateCommandBase : RolloutCommandBase
{
    /// <summary>The certificate for each machine's client port, as files on this computer:
    /// @{ a = 'a.pfx'; b = 'b.crt', 'b.key', 'ca.crt' }. Files without a table, or with the name *, apply to
    /// all machines. The cluster key still protects the peer port.</summary>
    [Parameter]
    [FilesForAll]
    [NotUnset]
    public IDictionary? CertificateFile { get; set; }

    /// <summary>The password of the PFX files or encrypted keys in -CertificateFile. The machines do not
    /// keep it.</summary>
    [Parameter]
    [SecretTransformation]
    [NotUnset]
    public SecureString? CertificatePassword { get; set; }

    /// <summary>Lets the cluster key sign the certificates of the client ports, instead of using your
    /// own.</summary>
    [Parameter]
    public SwitchParameter UseClusterKey { get; set; }

    /// <summary>Returns null if the certificates stay as they are.</summary>
    private protected CertificateChoice? ReadCertificates()
    {
        if (CertificateFile is null)
        {
            return CertificatePassword is not null
                ? throw Invalid("-CertificatePassword needs -CertificateFile.")
                : UseClusterKey ? CertificateChoice.ClusterKey : null;
        }

        if (UseClusterKey || CertificateFile.Count == 0)
        {
            throw Invalid("Specify either -CertificateFile with at least one file, or -UseClusterKey.");
        }

        var password = CertificatePassword is null
            ? null
            : new NetworkCredential(null, CertificatePassword).Password;
        return new(CertificateFile.Keys.Cast<object>().ToDictionary(
            name => name.ToString(), name => new CertificateInput(PathsOf(name), password)));
    }

    private string[] PathsOf(object name)
    {
        var value = CertificateFile![name];
        var items = LanguagePrimitives.GetEnumerable(value)?.Cast<object?>() ?? [value];
        var paths = items.Select(item => KvValue.Plain(item) switch
        {
            FileInfo file => file.FullName,
            PathInfo path => path.ProviderPath,
            string { Length: > 0 } path => FullPath(path),
            _ => null,
        }).ToList();
        return paths.Count > 0 && !paths.Contains(null)
            ? [.. paths.OfType<string>()]
            : throw Invalid($"-CertificateFile needs the paths of files for '{name}'. For a certificate in a "
                + "machine's store, use -Setting @{ 'cert-store' = 'LocalMachine/My' }.");
    }

    private sealed class FilesForAllAttribute : ArgumentTransformationAttribute
    {
        public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
            KvValue.Plain(inputData) is null or IDictionary
                ? inputData
                : new Hashtable { [CertificateChoice.Others] = inputData };
    }
}
