using System.Globalization;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Shows the progress of the cluster's continuous backup.</summary>
[Cmdlet(VerbsCommon.Get, "KvBackup")]
[OutputType(typeof(KvBackup))]
public sealed class GetKvBackupCommand : KvClusterCommandBase
{
    private protected override void Act() => WriteObject(Send(ReadAsync));

    internal static async Task<KvBackup> ReadAsync(KvClient client, KvCall call)
    {
        var status = await client.BackupStatusAsync(call).ConfigureAwait(false);
        return new KvBackup(status, status.Uploader.Length == 0 ? string.Empty : await NameOfAsync(status.Uploader, client, call).ConfigureAwait(false));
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
