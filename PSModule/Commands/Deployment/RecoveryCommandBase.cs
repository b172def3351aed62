using System.Management.Automation;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Adds the parameters for the secrets of a restore or a repair.</summary>
public abstract class RecoveryCommandBase : SetupCommandBase
{
    /// <summary>The file from Save-KvDataKey, on this computer. Secrets need it unless the source is an
    /// encrypted backup, or a machine still has the keys.</summary>
    [Parameter]
    [NotEmpty]
    public string? DataKeyFile { get; set; }

    /// <summary>If a data key is missing, continues without the values of its secrets.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter WithoutSecrets { get; set; }

    private protected RecoveryRequest ReadRequest() => new(ReadSetup())
    {
        DataKeys = DataKeyFile is null ? [] : DataKeyLines.ReadFile(FullPath(DataKeyFile)),
        WithoutSecrets = WithoutSecrets,
    };
}
