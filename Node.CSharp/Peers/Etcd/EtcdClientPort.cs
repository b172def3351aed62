using Grpc.Core;
using Grpc.Net.Client;
using Kv.Node.Engine.Membership;
using Kv.Node.Net;
using Kv.Node.Protocol;
using Kv.Node.Protos;

namespace Kv.Node.Peers.Etcd;

/// <summary>Sends requests to an etcd member's client port that its peer port does not support.</summary>
/// <param name="url">A client URL of the member.</param>
/// <param name="tls">TLS of this node's client port, whose certificates are also valid for connections to other
/// members' client ports.</param>
internal sealed class EtcdClientPort(Uri url, TlsSource? tls) : IDisposable
{
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(url, new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { UseProxy = false, SslOptions = tls?.ForClient(url.DnsSafeHost) ?? new() },
        DisposeHttpClient = true,
    });

    /// <summary>Promotes a learner on behalf of a user. With authentication enabled, etcd rejects promotions on its
    /// peer port, which does not accept tokens.</summary>
    /// <returns>Null if the member was unreachable.</returns>
    /// <exception cref="EtcdException">The member refused the promotion.</exception>
    public async Task<MembershipResult?> PromoteAsync(ulong id, string userToken, CancellationToken token)
    {
        try
        {
            var answer = await new Protos.Cluster.ClusterClient(_channel).MemberPromoteAsync(
                new MemberPromoteRequest { ID = id }, new Metadata { { "token", userToken } }, cancellationToken: token);
            return new MembershipResult([.. answer.Members.Select(ToMember)], 0);
        }
        catch (RpcException problem)
        {
            token.ThrowIfCancellationRequested();
            return problem.StatusCode == StatusCode.Unavailable ? null : throw new EtcdException(problem.StatusCode, problem.Status.Detail);
        }
    }

    /// <summary>Returns the number of bytes in use in the member's data file.</summary>
    /// <exception cref="RpcException">The member did not respond.</exception>
    public async Task<long> SizeAsync(CancellationToken token) =>
        (await new Protos.Maintenance.MaintenanceClient(_channel).StatusAsync(new StatusRequest(), cancellationToken: token)).DbSizeInUse;

    public void Dispose() => _channel.Dispose();

    private static Core.Apply.Member ToMember(Protos.Member member) =>
        new(member.ID, member.Name, [.. member.PeerURLs], [.. member.ClientURLs], member.IsLearner);
}
