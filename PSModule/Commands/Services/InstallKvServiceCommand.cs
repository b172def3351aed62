using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Installs kvnode as a service on this machine.</summary>
[Cmdlet(VerbsLifecycle.Install, "KvService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvService))]
public sealed class InstallKvServiceCommand : ServiceCommandBase
{
    /// <summary>Settings that replace the installed ones: a YAML file, or an environment file or a machine's folder from
    /// New-KvCluster. If there are no settings yet, the default accepts only connections from this machine.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FullName", "PSPath")]
    [NotEmpty]
    [NameTransformation]
    public string? ConfigurationPath { get; set; }

    /// <summary>The hosts of the cluster that the node joins, as for kvnode's --join.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? Join { get; set; }

    /// <summary>The name or address at which others reach this machine. By default, its entry in -Join, or the machine's name.</summary>
    [Parameter]
    [NotEmpty]
    public string? HostName { get; set; }

    /// <summary>The key from kvnode cluster-key. It is copied next to the settings, where only the service can read it.</summary>
    [Parameter]
    [NotEmpty]
    public string? ClusterKeyFile { get; set; }

    /// <summary>Does not start the service.</summary>
    [Parameter]
    public SwitchParameter NoStart { get; set; }

    /// <summary>Returns the service.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override void ProcessItem() => TryFiles(ServiceName, KvErrorId.ServiceFailed, () =>
    {
        var configuration = ConfigurationPath is null ? null : FullPath(ConfigurationPath);
        var converted = configuration is not null && EnvironmentFile.Is(configuration) ? EnvironmentFile.Read(configuration) : null;
        var options = new Dictionary<string, string?>
        {
            ["From"] = NodeProgram.FolderOf(Program),
            ["Config"] = configuration,
            ["ClusterKeyFile"] = ClusterKeyFile is null ? null : FullPath(ClusterKeyFile),
            ["Join"] = Join is null ? null : JoinHost.List(Join.SelectMany(static list => list.Split(',')).Select(static host => JoinHost.Parse(host).ToString())),
            ["HostName"] = HostName is null ? null : JoinHost.Parse(HostName).ToString(),
        };
        if (!ShouldProcess(ServiceName, Root is null ? "Install the service" : $"Install the service's files under {Root}"))
        {
            return;
        }

        var temporary = converted is null ? null : Path.GetTempFileName();
        try
        {
            if (temporary is not null)
            {
                File.WriteAllBytes(temporary, converted!.ToBytes());
                options["Config"] = temporary;
            }

            var service = RunScript(options.Where(static option => option.Value is not null).Concat(NoStart ? [new("NoStart", null)] : []));
            if (PassThru)
            {
                WriteObject(service);
            }
        }
        finally
        {
            if (temporary is not null)
            {
                File.Delete(temporary);
            }
        }
    });
}
