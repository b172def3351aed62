using System.Management.Automation;
using Kv.Common.Options;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Stores a profile on this computer, so that its cluster can be connected by name.</summary>
[Cmdlet(VerbsData.Import, "KvProfile", SupportsShouldProcess = true)]
[OutputType(typeof(KvCluster))]
public sealed class ImportKvProfileCommand : KvCommandBase
{
    /// <summary>A file from Export-KvProfile.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FullName")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [NameTransformation]
    public string Path { get; set; } = string.Empty;

    /// <summary>The name of the cluster. By default, that of the file.</summary>
    [Parameter(Position = 1)]
    [NotEmpty]
    public string? Name { get; set; }

    /// <summary>Replaces a profile of the same name.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override void ProcessItem() => TryFiles(Path, KvErrorId.FileFailed, () =>
    {
        var profile = KnownClusters.Read(FullPath(Path));
        var authorities = profile.AuthorityFile is { } file ? CertificateFiles.Authorities(file) : [];
        var name = Name ?? System.IO.Path.GetFileNameWithoutExtension(Path);
        if (!ClusterProfile.IsName(name))
        {
            throw new KvValueException(KvErrorId.NameInvalid, ErrorCategory.InvalidArgument, $"'{name}' cannot name a cluster. Specify -Name with letters, digits, dots and hyphens.");
        }

        if (!Force && ClusterProfile.Find(name) is not null)
        {
            throw new KvNodeException(KvErrorId.ClusterExists, ErrorCategory.ResourceExists, $"The profile '{name}' already exists. Use -Force to replace it, or another -Name.");
        }

        if (ShouldProcess(name, $"Import the profile for {string.Join(", ", profile.Endpoints)}"))
        {
            var record = new ClusterRecord(name);
            record.Save(profile, authorities);
            WriteObject(new KvCluster(name, profile.Endpoints, authorities.Length > 0 ? record.ProfileFile : string.Empty));
        }
    });
}
