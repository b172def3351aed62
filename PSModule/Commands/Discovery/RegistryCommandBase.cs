using System;
using System.Management.Automation;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that use a discovery registry, with the same TLS parameters as Connect-KvCluster.</summary>
public abstract class RegistryCommandBase : KvCommandBase
{
    /// <summary>The time limit for one request, in seconds.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 10;

    /// <summary>The client certificate with its private key, for registries that request one.</summary>
    [Parameter]
    [NotUnset]
    public X509Certificate2? Certificate { get; set; }

    /// <summary>The certificate authorities to trust, instead of the system's.</summary>
    [Parameter]
    [NotEmpty]
    public X509Certificate2[]? CACertificate { get; set; }

    /// <summary>Accepts any certificate of the registry.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter SkipCertificateCheck { get; set; }

    /// <summary>The default registry: the endpoint of the default connection, otherwise this machine.</summary>
    private protected static Uri DefaultRegistry =>
        new(Session.Default is { IsOpen: true } connection ? connection.CurrentEndpoint : "http://127.0.0.1:2379");

    private protected KvDiscoveryToken NewToken(Uri registry, int size) =>
        Ask(registry, (client, token) => client.NewTokenAsync(registry, size, token));

    /// <summary>Sends a request to the registry at this address.</summary>
    private protected T Ask<T>(Uri address, Func<DiscoveryRegistry, CancellationToken, Task<T>> request)
    {
        var options = new KvClientOptions
        {
            ClientIdentity = Certificate is null ? null : new(Certificate),
            Authorities = new X509Certificate2Collection(CACertificate ?? []),
            SkipCertificateCheck = SkipCertificateCheck,
        };
        using var http = new HttpConnections(options);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        limit.CancelAfter(TimeSpan.FromSeconds(TimeoutSec));
        WriteVerbose($"GET {address}");
        try
        {
            return Wait(request(new DiscoveryRegistry(http), limit.Token));
        }
        catch (Exception problem) when (problem is OperationCanceledException || TransportError.Is(problem))
        {
            var elapsed = TimeSpan.FromSeconds(TimeoutSec);
            throw ClientError.ToException(
                Wait(
                    TransportError.ExplainAsync(
                        problem, new(address), options, wasConnected: true, elapsed, Stop)));
        }
    }
}
