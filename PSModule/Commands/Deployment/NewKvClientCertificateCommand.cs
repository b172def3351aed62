using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Issues the certificate with which a user logs in to an installed cluster.</summary>
[Cmdlet(VerbsCommon.New, "KvClientCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(KvCertificate))]
public sealed class NewKvClientCertificateCommand : MachineCommandBase
{
    /// <summary>The user whose permissions the certificate has.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string UserName { get; set; } = string.Empty;

    /// <summary>The certificate file; by default, the user's name with .crt. The private key is written next to it, with .key.</summary>
    [Parameter]
    [NotEmpty]
    public string? Path { get; set; }

    /// <summary>The validity in days. The default is 365.</summary>
    [Parameter]
    [DurationTransformation(InDays = true)]
    [Within(1, 36500)]
    public int ValidDay { get; set; } = 365;

    /// <summary>Also writes a PFX file without a password, which Windows PowerShell needs.</summary>
    [Parameter]
    public SwitchParameter Pfx { get; set; }

    /// <summary>Overwrites existing files.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        Require.Installed(inspection.OfFiles());
        if (Path is null && UserName.IndexOfAny(['/', '\\', ':']) >= 0)
        {
            throw Invalid($"'{UserName}' cannot be a file name. Specify -Path.");
        }

        var path = FullPath(Path ?? UserName + ".crt");
        var key = System.IO.Path.ChangeExtension(path, ".key");
        var pfx = System.IO.Path.ChangeExtension(path, ".pfx");
        if (path == key || path == pfx)
        {
            throw Invalid("-Path names the certificate, such as anna.crt. The files with the private key are "
                + "written next to it.");
        }

        string[] files = Pfx ? [path, key, pfx] : [path, key];
        Require.None(
            files.Where(file => !Force && File.Exists(file))
                .Select(file => $"The file '{file}' already exists. Use -Force to overwrite it."),
            KvErrorId.FileFailed);
        if (!ShouldProcess(path, $"Issue a certificate for the user '{UserName}' of cluster '{Name}'"))
        {
            return null;
        }

        var issued = fleet.Console.Await(fleet.Machines[0].IssueAsync(UserName, ValidDay));
        Save(path, issued.Certificate);
        Save(key, issued.Key);
        if (Pfx)
        {
            Save(pfx, issued.Pfx);
        }

        using var certificate = CertificateFiles.Authorities(path)[0];
        return new KvCertificate(path, key, certificate) { PfxFile = Pfx ? pfx : null };
    }

    private void Save(string path, byte[] bytes) =>
        WriteFile(path, Force, part => File.WriteAllBytes(part, bytes));
}
