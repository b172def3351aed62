using System.Management.Automation;
using Kv.PowerShell.Access;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Writes the roles and users to a YAML file, without passwords.</summary>
[Cmdlet(VerbsData.Export, "KvAccess", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(FileInfo))]
public sealed class ExportKvAccessCommand : KvClusterCommandBase
{
    /// <summary>The file to write.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Alias("FilePath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Path { get; set; } = string.Empty;

    /// <summary>Overwrites an existing file.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    private protected override void Act()
    {
        var path = FullPath(Path);
        if (KeyFile.FormatOf(path) is not (KvFileFormat.Yaml or KvFileFormat.Exact))
        {
            throw KeyFolder.Unfit(
                $"{path} was not written, because the format is YAML. Use a name that ends in .yaml.");
        }

        if (!ShouldProcess(path, $"Export the roles and users of {Used}"))
        {
            return;
        }

        var policy = Send(static (client, call) => client.ReadPolicyAsync(call)).Policy;
        WriteFile(path, Force, part =>
        {
            using var text = new StreamWriter(part);
            AccessFileWriter.Write(text, policy);
        });
        WriteObject(FileItem(path));
    }
}
