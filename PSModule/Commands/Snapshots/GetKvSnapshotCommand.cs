using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Commands;

/// <summary>Shows the contents of a snapshot file after verifying all its pages.</summary>
[Cmdlet(VerbsCommon.Get, "KvSnapshot")]
[OutputType(typeof(KvSnapshot))]
public sealed class GetKvSnapshotCommand : NodeProgramCommandBase
{
    /// <summary>The snapshot files.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath", "FullName", "PSPath")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [NameTransformation]
    public string[] Path { get; set; } = [];

    private protected override void ProcessItem() => ForEach(Path.Select(FullPath), path =>
    {
        var text = RunProgram($"Checking {path}", KvErrorId.SnapshotInvalid, ["snapshot", "status", path, "--write-out", "json"]);
        var fields = JObject.Parse(text);
        WriteObject(new KvSnapshot(path, (uint)fields["hash"]!)
        {
            Revision = (long)fields["revision"]!,
            KeyCount = (long)fields["totalKey"]!,
            Size = (long)fields["totalSize"]!,
            Version = (string)fields["version"]!,
        });
    });
}
