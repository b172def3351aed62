using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Provider;

namespace Kv.PowerShell.Commands;

/// <summary>Closes connections.</summary>
[Cmdlet(VerbsCommunications.Disconnect, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(void))]
public sealed class DisconnectKvClusterCommand : KvCommandBase
{
    /// <summary>The connections to close, or the names of their clusters. By default, the default
    /// connection.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [NotEmpty]
    [ConnectionName(IsList = true)]
    public KvConnection[]? Connection { get; set; }

    private protected override void ProcessItem()
    {
        var connections = Connection ?? (Session.Default is { } single ? [single] : []);
        if (connections.Length == 0)
        {
            Report(
                new KvConnectionException(
                    KvErrorId.NotConnected, ErrorCategory.ObjectNotFound, "There is no connection to close.")
                {
                    IsExpected = true,
                },
                null);
        }

        foreach (var connection in connections)
        {
            if (ShouldProcess(connection.ToString(), "Disconnect"))
            {
                foreach (var drive in SessionState.Drive.GetAllForProvider(KvStoreProvider.ProviderName)
                    .OfType<KvDrive>().Where(d => d.Connection == connection).ToList())
                {
                    SessionState.Drive.Remove(drive.Name, true, "global");
                }

                Session.Close(connection);
            }
        }
    }
}
