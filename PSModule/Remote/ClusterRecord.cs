// What this computer keeps about an installed cluster. The list of members shows that the cluster existed, even if all machines
// of a later run are empty. The cluster key is never stored here.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Common.Options;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

internal sealed class ClusterRecord(string name)
{
    public string Folder { get; } = Path.Combine(ClusterStore.Home(), ClusterProfile.FolderName, name.ToLowerInvariant());

    public string AuthorityFile => Path.Combine(Folder, ClusterProfile.AuthorityName);

    public string MembersFile => Path.Combine(Folder, ClusterProfile.MembersName);

    public string BackupKeyFile => Path.Combine(Folder, "backup.key");

    public string ProfileFile => Path.Combine(Folder, ClusterProfile.FileName);

    public string[] Members => File.Exists(MembersFile) ? File.ReadAllLines(MembersFile) : [];

    public LocalFacts Read()
    {
        var profile = ClusterProfile.Find(name);
        return new()
        {
            Members = Members,
            MembersFile = MembersFile,
            Endpoints = profile?.Endpoints ?? [],
            ClusterId = profile?.ClusterId is { } id ? $"{id:x}" : null,
            ProfileFile = ProfileFile,
            IsImported = profile is not null && !File.Exists(AuthorityFile),
        };
    }

    /// <summary>True if the stored profile has one of these authorities, which are in PEM.</summary>
    public bool Trusts(byte[] authorities) => ClusterProfile.Find(name)?.AuthorityFile is { } file
        && CertificateFiles.Authorities(file).Select(static known => known.Thumbprint)
            .Intersect(CertificateFiles.Authorities(authorities).Select(static given => given.Thumbprint))
            .Any();

    /// <summary>Returns the profile's authorities that are not from a cluster key, in DER.</summary>
    public byte[][] OtherAuthorities() =>
    [
        .. from authority in AuthoritiesOf(ClusterProfile.Find(name))
           where !authority.Subject.StartsWith("CN=Kv client CA ", StringComparison.Ordinal)
           select authority.RawData,
    ];

    /// <summary>Adds authorities to an existing profile. Open connections read it again when a member
    /// presents an unknown certificate.</summary>
    public void AddAuthorities(byte[][] added)
    {
        if (added.Length > 0 && ClusterProfile.Find(name) is { AuthorityFile: not null } profile)
        {
            var all = Authorities.ToPem(added.Concat(AuthoritiesOf(profile).Select(one => one.RawData)));
            Save(profile, CertificateFiles.Authorities(all));
            if (File.Exists(AuthorityFile))
            {
                AtomicFile.Write(AuthorityFile, Encoding.ASCII.GetString(all));
            }
        }
    }

    public void Save(ClusterProfile profile, X509Certificate2[] authorities)
    {
        Directory.CreateDirectory(Folder);
        AtomicFile.Write(ProfileFile, profile.Format([.. authorities.Select(static authority => authority.RawData)]));
    }

    public void Save(ClusterProfile profile, IEnumerable<string> members, byte[] authorities)
    {
        Save(profile, CertificateFiles.Authorities(authorities));
        SaveMembers(members);
        AtomicFile.Write(AuthorityFile, Encoding.ASCII.GetString(authorities));
    }

    /// <summary>Forgets members whose data was deleted on request.</summary>
    public void Remove(IEnumerable<string> members)
    {
        if (Members.Intersect(members).Any())
        {
            SaveMembers(Members.Except(members));
            if (Members.Length == 0)
            {
                File.Delete(ProfileFile);
            }
        }
    }

    private static X509Certificate2[] AuthoritiesOf(ClusterProfile? profile) =>
        profile?.AuthorityFile is { } file && File.Exists(file) ? CertificateFiles.Authorities(file) : [];

    private void SaveMembers(IEnumerable<string> members) => AtomicFile.Write(MembersFile, string.Concat(members.Select(static m => m + "\n")));
}
