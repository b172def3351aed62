using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Writes #cloud-config user-data for each machine and a common systemd unit, like
/// scripts/new-cluster-config.sh.</summary>
[Cmdlet(VerbsCommon.New, "KvClusterConfig", SupportsShouldProcess = true, DefaultParameterSetName = ByToken)]
[OutputType(typeof(FileInfo))]
public sealed class NewKvClusterConfigCommand : RegistryCommandBase
{
    private const string ByToken = "Discovery";
    private const string ByRegistry = "Registry";

    private readonly List<string> _names = [];

    /// <summary>The names of the machines.</summary>
    [Parameter(Position = 0, Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("HostName")]
    [PlainName]
    [NameTransformation]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    public string[]? Name { get; set; }

    /// <summary>The URL of the discovery token.</summary>
    [Parameter(ParameterSetName = ByToken, Mandatory = true)]
    [Alias("Url")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? Discovery { get; set; }

    /// <summary>The host:port or URL of a node that creates a new discovery token.</summary>
    [Parameter(ParameterSetName = ByRegistry, Mandatory = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? Registry { get; set; }

    /// <summary>The folder for the files.</summary>
    [Parameter]
    [NotEmpty]
    public string Path { get; set; } = ".";

    private protected override void ProcessItem() => _names.AddRange(Name!);

    private protected override void EndCommand()
    {
        var names = _names.Distinct(StringComparer.Ordinal).ToArray();
        var folder = FullPath(Path);
        if (names.Length == 0
            || !ShouldProcess(folder, FormattableString.Invariant($"Write the configuration for {names.Length} machines")))
        {
            return;
        }

        try
        {
            var discovery = Discovery ?? NewToken(KvEndpoint.Parse(Registry!).Uri, names.Length).Url;
            WriteObject(CloudConfigFiles.Write(folder, names, discovery).Select(FileItem).ToList(), true);
        }
        catch (KvException failure)
        {
            End(failure, Registry ?? Discovery);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            End(
                new KvNodeException(KvErrorId.ClusterFileFailed, ErrorCategory.WriteError, exception.Message, exception),
                folder);
        }
    }
}
