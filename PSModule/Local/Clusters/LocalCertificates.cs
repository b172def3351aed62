// The certificates of a local cluster with TLS. Each port has its own certificate authority, so that a client's certificate cannot
// act as a member. All nodes share their certificates, since they are on the same machine.

using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal sealed class LocalCertificates(string clusterFolder)
{
    public string Folder { get; } = Path.Combine(clusterFolder, "certificates");

    public string AuthorityFile => Path.Combine(Folder, "ca.crt");

    public string NodeFile => Path.Combine(Folder, "node.crt");

    public string NodeKeyFile => Path.ChangeExtension(NodeFile, CertificateTool.KeyEnding);

    public string PeerAuthorityFile => HasPeerAuthority ? SeparateAuthorityFile : AuthorityFile;

    public string PeerFile => HasPeerAuthority ? SeparatePeerFile : NodeFile;

    public string PeerKeyFile => Path.ChangeExtension(PeerFile, CertificateTool.KeyEnding);

    /// <summary>False for a cluster that an earlier release created with one authority.</summary>
    public bool HasPeerAuthority => File.Exists(SeparateAuthorityFile);

    private string SeparateAuthorityFile => Path.Combine(Folder, "peer-ca.crt");

    private string SeparatePeerFile => Path.Combine(Folder, "peer.crt");

    /// <exception cref="Errors.KvNodeException">The program failed to create them.</exception>
    public Task MakeAsync(string program, string clusterName, CancellationToken stop)
    {
        Directory.CreateDirectory(Folder);
        return Task.WhenAll(MakePairAsync(AuthorityFile, "authority", NodeFile), MakePairAsync(SeparateAuthorityFile, "peer CA", SeparatePeerFile));

        async Task MakePairAsync(string authority, string title, string certificate)
        {
            await CertificateTool.MakeAsync(program, authority, ["--authority", "--common-name", $"{clusterName} {title}"], stop).ConfigureAwait(false);
            await CertificateTool.MakeAsync(
                program,
                certificate,
                ["--signed-by", authority, "--common-name", clusterName, "--host", "127.0.0.1,::1,localhost"],
                stop).ConfigureAwait(false);
        }
    }
}

/// <summary>Creates certificates with the kvnode program, since .NET Standard 2.0 cannot.</summary>
internal static class CertificateTool
{
    /// <summary>The extension of a key file, which is next to its certificate.</summary>
    public const string KeyEnding = ".key";

    /// <exception cref="KvNodeException">The program failed; the exception has its message.</exception>
    public static Task MakeAsync(string program, string path, IEnumerable<string> flags, CancellationToken stop) =>
        NodeTool.RunAsync(program, ["certificate", path, .. flags], KvErrorId.CertificateNotMade, stop);
}
