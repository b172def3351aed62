using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Options;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Writes the endpoints, the authorities and the cluster's id of a connection to a file.</summary>
[Cmdlet(VerbsData.Export, "KvProfile", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ExportKvProfileCommand : KvClusterCommandBase
{
    /// <summary>The file. The extension .kvprofile is added if it is missing.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Path { get; set; } = string.Empty;

    /// <summary>Overwrites an existing file.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override void Act() => TryFiles(Path, KvErrorId.FileFailed, () =>
    {
        var path = FullPath(ClusterProfile.IsPath(Path) ? Path : Path + ClusterProfile.Extension);
        if (File.Exists(path) && !Force)
        {
            throw new IOException($"The file '{path}' already exists. Use -Force to overwrite it.");
        }

        if (ShouldProcess(path, $"Export the profile of {Used}"))
        {
            Refresh();
            var authorities = Used.Client.Options.CurrentAuthorities().Cast<X509Certificate2>().Select(static authority => authority.RawData);
            File.WriteAllText(path, new ClusterProfile(Used.Endpoint, Used.ClusterId, null).Format([.. authorities]));
            WriteObject(FileItem(path));
        }
    });

    private void Refresh()
    {
        try
        {
            Send(static (client, call) => client.MemberListAsync(call));
        }
        catch (KvException failure)
        {
            WriteWarning(
                $"The profile may be outdated, because the members could not be read: {failure.Message}");
        }
    }
}
