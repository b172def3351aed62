using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using IOPath = System.IO.Path;

namespace Kv.PowerShell.Commands;

/// <summary>Creates a certificate authority, or a certificate for nodes and clients.</summary>
[Cmdlet(VerbsCommon.New, "KvCertificate", SupportsShouldProcess = true, DefaultParameterSetName = Signed)]
[OutputType(typeof(KvCertificate))]
public sealed class NewKvCertificateCommand : NodeProgramCommandBase
{
    private const string Signed = "Signed";
    private const string Authorities = "Authority";

    /// <summary>The certificate file. The private key is written to a file next to it that ends in .key.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [NameTransformation]
    public string Path { get; set; } = string.Empty;

    /// <summary>Creates a certificate authority, which can sign other certificates.</summary>
    [Parameter(ParameterSetName = Authorities, Mandatory = true)]
    public SwitchParameter Authority { get; set; }

    /// <summary>The certificate of the authority that signs the new one; its key must be next to it. By default, the certificate
    /// is self-signed.</summary>
    [Parameter(ParameterSetName = Signed, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public string? SignedBy { get; set; }

    /// <summary>The key of -SignedBy, if it is in another place.</summary>
    [Parameter(ParameterSetName = Signed)]
    [NotEmpty]
    public string? SignerKey { get; set; }

    /// <summary>The host names and addresses of the node. A client certificate needs none.</summary>
    [Parameter(ParameterSetName = Signed, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public string[]? HostName { get; set; }

    /// <summary>The common name of the certificate; for a client, the user's name. By default, the file name.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public string? CommonName { get; set; }

    /// <summary>The validity in days. By default, 3650 for an authority and 825 for other certificates, but never longer than the
    /// authority's.</summary>
    [Parameter]
    [DurationTransformation(InDays = true)]
    [Within(1, 36500)]
    public int ValidDay { get; set; }

    /// <summary>Also writes a PFX file without a password, which Windows PowerShell needs.</summary>
    [Parameter]
    public SwitchParameter Pfx { get; set; }

    /// <summary>Overwrites existing files.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override void ProcessItem()
    {
        var path = FullPath(Path);
        if (!ShouldProcess(path, Authority ? "Create a certificate authority" : "Create a certificate"))
        {
            return;
        }

        TryFiles(path, KvErrorId.CertificateNotMade, () =>
        {
            Make(path);
            using var made = CertificateFiles.Authorities(path)[0];
            WriteObject(new KvCertificate(path, IOPath.ChangeExtension(path, CertificateTool.KeyEnding), made)
            {
                PfxFile = Pfx ? IOPath.ChangeExtension(path, ".pfx") : null,
                IsAuthority = Authority,
                HostName = HostName ?? [],
            });
        });
    }

    /// <summary>kvnode overwrites the certificate, but replaces the files with the key by private
    /// ones.</summary>
    private void Make(string path)
    {
        string[] endings = Pfx ? [CertificateTool.KeyEnding, ".pfx"] : [CertificateTool.KeyEnding];
        AtomicFile.KeepPermissions(
            Force ? endings.Select(ending => IOPath.ChangeExtension(path, ending)) : [],
            () => Wait(CertificateTool.MakeAsync(Program, path, Flags(), Stop)));
    }

    private string[] Flags() => new FlagList(
        ("authority", Authority.IsPresent),
        ("signed-by", SignedBy is null ? null : FullPath(SignedBy)),
        ("signed-by-key", SignerKey is null ? null : FullPath(SignerKey)),
        ("host", HostName),
        ("common-name", CommonName),
        ("days", ValidDay > 0 ? ValidDay : null),
        ("pfx", Pfx.IsPresent),
        ("force", Force.IsPresent)).ToArguments();
}
