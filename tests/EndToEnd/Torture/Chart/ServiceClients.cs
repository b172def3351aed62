using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Harness;

namespace Torture.Chart;

/// <summary>Clients that use the service's name, but reach a chosen pod. Each connection reads the current certificates.</summary>
internal sealed class ServiceClients(Workspace shell, PodMonitor pods)
{
    public TimeSpan ClockOffset { get; set; }

    private string Service => $"https://kv.{shell.Name}.svc:2379";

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
            LocalCertificateSelectionCallback =
                user is null ? null : (_, _, _, _, _) => ReadCertificate(user),
            RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
                errors == SslPolicyErrors.RemoteCertificateChainErrors && IsTrusted((X509Certificate2)certificate!),
        },
    };

    private X509Certificate2 ReadCertificate(string user) =>
        X509Certificate2.CreateFromPemFile($"{shell.Home}/{user}.crt", $"{shell.Home}/{user}.key");

    private async ValueTask<Stream> ConnectAsync(string pod, int port, CancellationToken token)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            var found = pods.Find(pod) ?? throw new SocketException((int)SocketError.ConnectionRefused);
            await socket.ConnectAsync(found.Address, port, token);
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
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile($"{shell.Home}/ca.crt");
        return chain.Build(certificate);
    }
}
