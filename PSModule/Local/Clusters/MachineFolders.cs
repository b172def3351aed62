// Writes one folder for each machine of a cluster with a cluster key. Install-KvService and cloud-config use a folder as it is.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class MachineFolders(string folder, string clusterName, int clientPort, string? dataDirectory, string? backupTo)
{
    /// <summary>Must exist before the folders are written, with ca.crt next to it.</summary>
    public string KeyFile => Path.Combine(folder, "kv.key");

    public List<KvNodePlan> Write(IReadOnlyList<JoinHost> hosts) => [.. hosts.Select(host => Write(host, hosts))];

    private KvNodePlan Write(JoinHost host, IReadOnlyList<JoinHost> hosts)
    {
        var clientUrl = FormattableString.Invariant($"https://{host.PeerUrl.Host}:{clientPort}");
        var settings = SettingsText.OfCluster(clusterName).Joining(host, hosts.Select(static h => h.ToString()))
            .With("advertise-client-urls", clientPort == host.ClientUrl.Port ? null : clientUrl)
            .With("data-dir", dataDirectory)
            .With("backup-to", backupTo)
            .WithAuditLog();
        var own = PrivateFolder.Create(Path.Combine(folder, host.Name.Replace(':', '_')));
        var plan = new KvNodePlan(host.Name, host.PeerUrl.DnsSafeHost)
        {
            ClientUrl = clientUrl,
            PeerUrl = FormattableString.Invariant($"https://{host.PeerUrl.Host}:{host.PeerUrl.Port}"),
            DataDirectory = dataDirectory ?? ServiceFiles.LinuxDataDirectory,
            Arguments = ["--config-file", Path.Combine(own, "kvnode.yaml")],
            ConfigurationPath = own,
            CACertificateFile = Path.Combine(own, "ca.crt"),
        };
        File.Copy(KeyFile, Path.Combine(own, "kv.key"));
        File.Copy(Path.Combine(folder, "ca.crt"), plan.CACertificateFile);
        File.WriteAllBytes(Path.Combine(own, "kvnode.yaml"), settings.ToBytes());
        CloudConfigFiles.WriteMachine(own, settings.With("data-dir", plan.DataDirectory));
        return plan;
    }
}
