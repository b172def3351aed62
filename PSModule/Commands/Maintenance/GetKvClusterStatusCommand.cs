using System.Linq;
using System.Management.Automation;
using System.Net;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets the members, leader, alarms and backup of the cluster in one object.</summary>
[Cmdlet(VerbsCommon.Get, "KvClusterStatus")]
[OutputType(typeof(KvClusterStatus))]
public sealed class GetKvClusterStatusCommand : KvClusterCommandBase
{
    private protected override void Act()
    {
        var status = Send((client, call) => ReadAsync(Used, client, call));
        status.Backup = Send(FindBackupAsync);
        if (status.Backup is { Problem.Length: > 0 } backup)
        {
            WriteWarning($"The backup has a problem: {backup.Problem}.");
        }

        foreach (var text in status.Problem.Concat(status.Warning))
        {
            WriteWarning(Printable.Line(text));
        }

        if (status.Alarm.Any(static alarm => alarm.Type == "NOSPACE"))
        {
            WriteWarning("The alarm NOSPACE blocks writes. Make room in the store, then run Clear-KvAlarm.");
        }

        WriteObject(status);
    }

    internal static async Task<KvClusterStatus> ReadAsync(KvConnection connection, KvClient client, KvCall call)
    {
        var members = await MemberSurvey.AskAsync(client, call).ConfigureAwait(false);
        return new KvClusterStatus(connection, members, await GetKvAlarmCommand.ReadAsync(client, call).ConfigureAwait(false));
    }

    private static async Task<KvBackup?> FindBackupAsync(KvClient client, KvCall call)
    {
        // Only this member is known to respond, and a cluster without a backup must not wait for the others.
        try
        {
            var (code, _) = await client.GetAsync(client.Current, Page.Backup, call).ConfigureAwait(false);
            return code == (int)HttpStatusCode.OK
                ? await GetKvBackupCommand.ReadAsync(client, call).ConfigureAwait(false)
                : null;
        }
        catch (KvException failure)
        {
            call.Warn($"The status of the backup is unknown: {failure.Message}");
            return null;
        }
    }
}
