// What this computer keeps about an installed cluster. The list of members shows that the cluster existed, even if all machines
// of a later run are empty. The cluster key is never stored here.

using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

internal sealed class ClusterRecord(string name)
{
    /// <summary>The name of a local cluster cannot start with an underscore.</summary>
    public string Folder { get; } = Path.Combine(ClusterStore.Home(), "_installed", name.ToLowerInvariant());

    public string AuthorityFile => Path.Combine(Folder, "ca.crt");

    public string MembersFile => Path.Combine(Folder, "members");

    public string[] Members => File.Exists(MembersFile) ? File.ReadAllLines(MembersFile) : [];

    public void Save(IEnumerable<string> members, byte[] authorities)
    {
        Directory.CreateDirectory(Folder);
        SaveMembers(members);
        AtomicFile.Write(AuthorityFile, Encoding.ASCII.GetString(authorities));
    }

    /// <summary>Forgets a member whose data was deleted on request.</summary>
    public void Remove(string member)
    {
        if (Members.Contains(member))
        {
            SaveMembers(Members.Except([member]));
        }
    }

    private void SaveMembers(IEnumerable<string> members) => AtomicFile.Write(MembersFile, string.Concat(members.Select(static m => m + "\n")));
}
