using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Harness;

namespace Torture.Chart;

/// <summary>Clients that use the service's name, but reach a chosen pod. Each connection reads the current certificates.</summary>
internal sealed class ServiceClients(string directory, Kubelet kubelet)
{
    private const string Service = "https://kv.prod.svc:2379";

    public TimeSpan ClockOffset { get; set; }

    /// <param name="pod">The pod's name.</param>
    /// <param name="user">The name of a client certificate, or null for none.</param>
    public Client To(string pod, string? user) => new(Service, Handler(pod, user));

    public HttpClient Http(string pod) => new(Handler(pod, user: null)) { BaseAddress = new Uri(Service) };

    private SocketsHttpHandler Handler(string pod, string? user) => new()
    {
        UseProxy = false,
        ConnectCallback = (context, token) => ConnectAsync(pod, context.DnsEndPoint.Port, token),
        SslOptions =
        {
            AllowTlsResume = false,
            LocalCertificateSelectionCallback = user is null ? null : (_, _, _, _, _) => X509Certificate2.CreateFromPemFile($"{directory}/{user}.crt", $"{directory}/{user}.key"),
            RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
                errors == SslPolicyErrors.RemoteCertificateChainErrors && IsTrusted((X509Certificate2)certificate!),
        },
    };

    private async ValueTask<Stream> ConnectAsync(string pod, int port, CancellationToken token)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(kubelet.Find(pod)?.Address ?? throw new SocketException((int)SocketError.ConnectionRefused), port, token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private bool IsTrusted(X509Certificate2 certificate)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = DateTime.Now + ClockOffset;
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile($"{directory}/ca.crt");
        return chain.Build(certificate);
    }
}
