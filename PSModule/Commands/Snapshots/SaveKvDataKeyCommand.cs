using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Saves the data keys, which the restore of a snapshot with secrets needs.</summary>
[Cmdlet(VerbsData.Save, "KvDataKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = nameof(Path))]
[OutputType(typeof(FileInfo))]
public sealed class SaveKvDataKeyCommand : KvReadCommandBase
{
    /// <summary>The file to write.</summary>
    [Parameter(ParameterSetName = ByConnection, Mandatory = true, Position = 0)]
    [Parameter(ParameterSetName = nameof(Path), Mandatory = true, Position = 0, ValueFromPipeline = true,
        ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath", "PSPath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [NameTransformation]
    public string Path { get; set; } = string.Empty;

    private protected override void Read()
    {
        var path = FullPath(Path);
        if (ShouldProcess(path, $"Save the data keys of {Used}"))
        {
            TryFiles(path, KvErrorId.FileFailed, () => Save(path));
        }
    }

    private void Save(string path)
    {
        var content = Send((client, call) => new SecretClient(client.Core, call).SaveDataKeysAsync());
        if (!DataKeyFile.HasKeys(content))
        {
            throw new KvValueException(KvErrorId.FileFailed, ErrorCategory.ObjectNotFound, DataKeyFile.NoKey);
        }

        if (!DataKeyFile.MayReplace(path, content))
        {
            var message = DataKeyFile.IsForeign(path) + ".";
            throw new KvValueException(KvErrorId.FileFailed, ErrorCategory.ResourceExists, message);
        }

        WriteFile(path, mayReplace: true, part => File.WriteAllBytes(part, content));
        WriteObject(FileItem(path));
    }
}
