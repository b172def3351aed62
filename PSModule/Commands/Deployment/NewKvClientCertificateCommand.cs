using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Issues the certificate with which a user logs in to an installed cluster.</summary>
[Cmdlet(VerbsCommon.New, "KvClientCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(KvCertificate))]
public sealed class NewKvClientCertificateCommand : MachineCommandBase
{
    /// <summary>The user whose permissions the certificate has.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [ValidateNotNullOrEmpty]
    public string UserName { get; set; } = string.Empty;

    /// <summary>The certificate file; by default, the user's name with .crt. The private key is written next to it, with .key.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Path { get; set; }

    /// <summary>The validity in days. The default is 365.</summary>
    [Parameter]
    [DurationTransformation(InDays = true)]
    [ValidateRange(1, 36500)]
    public int ValidDay { get; set; } = 365;

    /// <summary>Also writes a PFX file without a password, which Windows PowerShell needs.</summary>
    [Parameter]
    public SwitchParameter Pfx { get; set; }

    /// <summary>Overwrites existing files.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    private protected override object? Run()
    {
        RequireInstalled();
        var path = FullPath(Path ?? (UserName.IndexOfAny(['/', '\\', ':']) < 0 ? UserName + ".crt" : throw Invalid($"'{UserName}' cannot be a file name. Specify -Path.")));
        var (key, pfx) = (System.IO.Path.ChangeExtension(path, ".key"), System.IO.Path.ChangeExtension(path, ".pfx"));
        if (path == key || path == pfx)
        {
            throw Invalid("-Path names the certificate, such as anna.crt. The files with the private key are written next to it.");
        }

        var files = new[] { (Path: path, Name: "user.crt"), (Path: key, Name: "user.key"), (Path: pfx, Name: "user.pfx") }.Where(file => Pfx || file.Path != pfx).ToList();
        Refuse(files.Where(file => !Force && File.Exists(file.Path)).Select(static file => $"The file '{file.Path}' already exists. Use -Force to overwrite it."), KvErrorId.FileFailed);
        if (!ShouldProcess(path, $"Issue a certificate for the user '{UserName}' of cluster '{Name}'"))
        {
            return null;
        }

        var issued = Await(Machines[0].RunAsync("Issue", new() { ["User"] = UserName, ["Days"] = ValidDay }));
        files.ForEach(file => WriteBytes(file.Path, Force, issued.Get<byte[]>(file.Name)));
        using var certificate = CertificateFiles.Authorities(path)[0];
        return new KvCertificate(path, key, certificate) { PfxFile = Pfx ? pfx : null };
    }
}
