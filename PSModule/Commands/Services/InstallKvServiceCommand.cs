using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Installs kvnode as a service on this machine.</summary>
[Cmdlet(VerbsLifecycle.Install, "KvService", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvService))]
public sealed class InstallKvServiceCommand : ServiceCommandBase
{
    /// <summary>A YAML settings file that replaces the installed one. If there is no settings file yet, the default accepts only
    /// connections from this machine.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("FullName", "PSPath")]
    [ValidateNotNullOrEmpty]
    public string? ConfigurationPath { get; set; }

    /// <summary>Does not start the service.</summary>
    [Parameter]
    public SwitchParameter NoStart { get; set; }

    /// <summary>Returns the service.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => Try(ServiceName, () =>
    {
        var options = new List<KeyValuePair<string, string?>> { new("From", Path.GetDirectoryName(Program)) };
        if (ConfigurationPath is not null)
        {
            options.Add(new("Config", FullPath(ConfigurationPath)));
        }

        if (NoStart)
        {
            options.Add(new("NoStart", null));
        }

        if (ShouldProcess(ServiceName, Root is null ? "Install the service" : $"Install the service's files under {Root}"))
        {
            var service = RunScript(options);
            if (PassThru)
            {
                WriteObject(service);
            }
        }
    });
}
