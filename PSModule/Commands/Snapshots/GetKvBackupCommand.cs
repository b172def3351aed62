using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Shows the progress of the cluster's continuous backup, or the periods that can be
/// restored.</summary>
[Cmdlet(VerbsCommon.Get, "KvBackup")]
[OutputType(typeof(KvBackup), typeof(KvBackupPeriod))]
public sealed class GetKvBackupCommand : KvClusterCommandBase
{
    /// <summary>Returns every period that can be restored instead of the progress, also those before earlier
    /// restores and repairs.</summary>
    [Parameter]
    public SwitchParameter List { get; set; }

    private protected override void Act()
    {
        if (List)
        {
            WritePeriods();
        }
        else
        {
            WriteObject(Send(ReadAsync));
        }
    }

    internal static async Task<KvBackup> ReadAsync(KvClient client, KvCall call)
    {
        var status = await client.BackupStatusAsync(call).ConfigureAwait(false);
        return new KvBackup(status, status.Uploader.Length == 0 ? string.Empty : await NameOfAsync(status.Uploader, client, call).ConfigureAwait(false));
    }

    private void WritePeriods()
    {
        var timeline = ClusterBackups.List(this) ?? [];
        if (timeline.Length == 0)
        {
            // The cluster makes no backups, so the status fails, and its error has the reason.
            _ = Send((client, call) => client.BackupStatusAsync(call));
        }

        foreach (var backup in timeline)
        {
            if (backup.Problem.Length > 0)
            {
                WriteWarning($"The backup {backup.Destination} cannot be read: {backup.Problem}");
            }
            else if (backup is { IsCurrent: true, Periods.Length: 0 })
            {
                WriteWarning($"The current backup {backup.Destination} has no restore point.");
            }
            else if (backup.Periods.Length == 0)
            {
                WriteVerbose($"{backup.Destination} contains no backup. It was deleted, or is not mounted.");
            }

            foreach (var period in backup.Periods)
            {
                WriteObject(new KvBackupPeriod(backup, period));
            }
        }
    }

    /// <summary>Returns the name of a member, or its id if it has no name or the user may not list members: unlike the list, the
    /// status of the backup needs no login.</summary>
    private static async Task<string> NameOfAsync(string id, KvClient client, KvCall call)
    {
        try
        {
            var members = (await client.MemberListAsync(call).ConfigureAwait(false)).Members;
            var name = members.FirstOrDefault(m => m.Id.ToString("x", CultureInfo.InvariantCulture) == id)?.Name;
            return string.IsNullOrEmpty(name) ? id : name!;
        }
        catch (KvAuthorizationException refusal)
        {
            call.Verbose(refusal.Message);
            return id;
        }
    }
}
