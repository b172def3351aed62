using System;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Commands;

/// <summary>Saves the data of one member to a file in etcd's format.</summary>
[Cmdlet(VerbsData.Save, "KvSnapshot", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low, DefaultParameterSetName = nameof(Path))]
[OutputType(typeof(FileInfo))]
public sealed class SaveKvSnapshotCommand : KvReadCommandBase
{
    /// <summary>The file to write.</summary>
    [Parameter(ParameterSetName = ByConnection, Mandatory = true, Position = 0)]
    [Parameter(ParameterSetName = nameof(Path), Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath", "PSPath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [NameTransformation]
    public string Path { get; set; } = string.Empty;

    /// <summary>Overwrites an existing file.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override void Read()
    {
        var path = FullPath(Path);
        if (!ShouldProcess(path, $"Save a snapshot of {Used}"))
        {
            return;
        }

        Try(path, () =>
        {
            var dataKeys = WriteFile(path, Force, part => Receive(path, part));
            if (dataKeys.Length > 0)
            {
                WriteWarning(DataKeyFile.Notice(path, dataKeys, "Save-KvDataKey"));
            }

            WriteObject(FileItem(path));
        });
    }

    /// <summary>Returns the ids of the data keys that the snapshot needs.</summary>
    private string Receive(string path, string part)
    {
        using var download = Send((client, call) => JsonSnapshotDownload.OpenAsync(client, null, call));
        using var file = new FileStream(part, FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        var size = CopyNext();
        using var progress = new ProgressBar(this, $"Saving {path}", download.Total);
        for (; size > 0; size = CopyNext())
        {
            progress.Add(size);
        }

        WriteVerbose(FormattableString.Invariant($"{path}: {file.Length} bytes, checksum verified."));
        return download.DataKeys;

        int CopyNext() => Send((_, call) => download.CopyNextAsync(file, call));
    }
}
