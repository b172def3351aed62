using System.Net.Security;
using Grpc.Core;
using Grpc.Net.Client;
using Kv.Common.Protos;
using Kv.Node.Engine.Membership;
using Kv.Node.Net;
using Kv.Node.Protocol;

namespace Kv.Node.Peers.Etcd;

/// <summary>Sends requests to an etcd member's client port that its peer port does not support.</summary>
internal sealed class EtcdClientPort : IDisposable
{
    private readonly GrpcChannel _channel;

    /// <param name="url">A client URL of the member.</param>
    /// <param name="tls">TLS of this node. The certificates of its client port are also valid for connections
    /// to other members' client ports.</param>
    public EtcdClientPort(Uri url, NodeTls tls)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = NewTlsOptions(url, tls) };
        _channel = GrpcChannel.ForAddress(url, new() { HttpHandler = handler, DisposeHttpClient = true });
    }

    /// <summary>Why this node has rejected the member's certificate; null if it has not.</summary>
    public string? CertificateProblem { get; private set; }

    /// <summary>Promotes a learner on behalf of a user. With authentication enabled, etcd rejects promotions on its
    /// peer port, which does not accept tokens.</summary>
    /// <returns>Null if the connection failed.</returns>
    /// <exception cref="EtcdException">The member refused the promotion.</exception>
    public async Task<MembershipResult?> PromoteAsync(ulong id, string userToken, CancellationToken token)
    {
        try
        {
            var answer = await new Common.Protos.Cluster.ClusterClient(_channel).MemberPromoteAsync(
                new MemberPromoteRequest { ID = id }, new Metadata { { "token", userToken } }, cancellationToken: token);
            return new MembershipResult([.. answer.Members.Select(ToMember)], 0);
        }
        catch (RpcException problem)
        {
            token.ThrowIfCancellationRequested();
            // Only an error of this node's own gRPC client has a cause.
            return problem.StatusCode == StatusCode.Unavailable || problem.Status.DebugException is not null
                ? null
                : throw new EtcdException(problem.StatusCode, problem.Status.Detail);
        }
    }

    /// <summary>Returns the number of bytes in use in the member's data file.</summary>
    /// <exception cref="RpcException">The member did not respond, or requires a login.</exception>
    public async Task<long> SizeAsync(CancellationToken token) =>
        (await new Common.Protos.Maintenance.MaintenanceClient(_channel).StatusAsync(new StatusRequest(), cancellationToken: token)).DbSizeInUse;

    public void Dispose() => _channel.Dispose();

    private static Core.Apply.Member ToMember(Common.Protos.Member member) =>
        new(member.ID, member.Name, [.. member.PeerURLs], [.. member.ClientURLs], member.IsLearner);

    /// <summary>A client port whose users have passwords needs no authority, so this also accepts the
    /// certificates that the peer port accepts. Their holders can read all data anyway.</summary>
    private SslClientAuthenticationOptions NewTlsOptions(Uri url, NodeTls tls)
    {
        var options = tls.Clients?.ForClient(url.DnsSafeHost, reason => CertificateProblem = reason) ?? new();
        var ofClientPort = options.RemoteCertificateValidationCallback;
        options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
        {
            var isForHost = !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
            if (isForHost && tls.Peers?.Trusts(certificate, chain) == true)
            {
                return true;
            }

            if (ofClientPort is not null)
            {
                return ofClientPort(sender, certificate, chain, errors);
            }

            CertificateProblem = errors == SslPolicyErrors.None ? null : errors.ToString();
            return CertificateProblem is null;
        };
        return options;
    }
}
