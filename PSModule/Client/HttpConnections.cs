// The HTTP connections to an endpoint. Behind a load balancer, each stays with one member. A silent one is
// closed with its request, and all are replaced when a member reports that it is unavailable, or when the
// client certificate is renewed.

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Kv.Common.Net;
using Kv.PowerShell.Certificates;

namespace Kv.PowerShell.Client;

/// <param name="sockets">Supplies the sockets if all requests go directly to one endpoint.</param>
internal sealed class HttpConnections(KvClientOptions options, SpareSockets? sockets = null) : IDisposable
{
    /// <summary>Null in Windows PowerShell.</summary>
    private static readonly Type? SocketsHandler =
        typeof(HttpClient).Assembly.GetType("System.Net.Http.SocketsHttpHandler");

    /// <summary>The number of running requests of each client. Disposing a client would cancel them.</summary>
    private readonly Dictionary<HttpPool, int> _requests = [];
    private HttpPool? _current;
    private X509Certificate2? _certificate;
    private bool _isDisposed;

    public SpareSockets? Sockets => sockets;

    public async Task<T> UseAsync<T>(Func<HttpPool, Task<T>> send)
    {
        HttpPool client;
        lock (_requests)
        {
            if (options.ClientIdentity?.Reload() is var certificate
                && !ReferenceEquals(certificate, _certificate))
            {
                _certificate = certificate;
                Replace();
            }

            client = _isDisposed
                ? throw new ObjectDisposedException(nameof(HttpConnections))
                : _current ??= Create(sendsTickets: false);
            _requests[client] = _requests.TryGetValue(client, out var count) ? count + 1 : 1;
        }

        try
        {
            return await send(client).ConfigureAwait(false);
        }
        finally
        {
            lock (_requests)
            {
                _requests[client]--;
                DisposeIfUnused(client);
            }
        }
    }

    /// <summary>Gets the response of any address, regardless of the HTTP status.</summary>
    public async Task<(int Status, string Text)> GetAsync(Uri uri, CancellationToken stop)
    {
        using var response = await UseAsync(client => client.GetAsync(uri, stop)).ConfigureAwait(false);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync().ConfigureAwait(false));
    }

    /// <summary>Returns a separate client that responds to a request for a Kerberos ticket. The caller
    /// disposes the client.</summary>
    public HttpPool CreateForTickets() => Create(sendsTickets: true);

    /// <summary>Makes later requests open new connections, if the current ones have this age.</summary>
    public void Replace(TimeSpan age = default)
    {
        lock (_requests)
        {
            if (_current is { } previous && previous.Age.Elapsed >= age)
            {
                _current = null;
                DisposeIfUnused(previous);
            }
        }
    }

    public void Dispose()
    {
        List<HttpPool> clients;
        lock (_requests)
        {
            (_isDisposed, clients) = (true, [.. _requests.Keys]);
        }

        clients.ForEach(static client => client.Dispose());
    }

    private static void Set(object target, string property, object? value) => target.GetType().GetProperty(property).SetValue(target, value);

    private static object Get(object target, string property) => target.GetType().GetProperty(property).GetValue(target);

    private void DisposeIfUnused(HttpPool client)
    {
        if (client != _current && _requests[client] == 0)
        {
            _requests.Remove(client);
            client.Dispose();
        }
    }

    private HttpPool Create(bool sendsTickets)
    {
        var handler = CreateSocketsHandler() ?? CreateHandler();
        Set(handler, nameof(HttpClientHandler.AllowAutoRedirect), false);
        Set(handler, nameof(HttpClientHandler.UseCookies), false);
        Set(handler, nameof(HttpClientHandler.UseProxy), options.Proxy is not null);
        var proxy = options.Proxy is null ? null : ProxyOf(options.Proxy);
        Set(handler, nameof(HttpClientHandler.Proxy), proxy);
        // Each watch and each wait for a lock has a connection, so any limit would block the other requests.
        Set(handler, nameof(HttpClientHandler.MaxConnectionsPerServer), int.MaxValue);
        if (sendsTickets)
        {
            Set(handler, nameof(HttpClientHandler.Credentials), CredentialCache.DefaultCredentials);
        }

        var proof = options is { ClientIdentity: { } own, LogsIn: false, Token: null }
            ? CertificateProof.Of(own.Certificate)
            : null;
        var outer = FrameworkHandler.IsNeeded ? new FrameworkHandler(handler, proxy) : handler;
        var client = new HttpPool(outer, proof) { Timeout = Timeout.InfiniteTimeSpan };
        client.DefaultRequestHeaders.ExpectContinue = false;
        client.DefaultRequestHeaders.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        return client;
    }

    /// <summary>Keeps the password out of the URL, which the errors of .NET quote.</summary>
    private static WebProxy? ProxyOf(Uri url) =>
        EnvironmentProxy.Parse(url.OriginalString) is { } proxy
        ? new(proxy.Url) { Credentials = proxy.Login }
        : null;

    private HttpClientHandler CreateHandler()
    {
        var trust = ServerTrust.For(options);
        var handler = new HttpClientHandler
        {
            SslProtocols = FrameworkHandler.TlsVersions(options.SslProtocols),
            ServerCertificateCustomValidationCallback = (request, certificate, chain, errors) => trust(request.RequestUri.Host, certificate, chain, errors),
        };
        if (options.ClientIdentity?.Certificate is { } own)
        {
            handler.ClientCertificateOptions = ClientCertificateOption.Manual;
            handler.ClientCertificates.Add(own);
        }

        return handler;
    }

    /// <summary>Only this handler accepts an open socket, and sends intermediate authorities. Before
    /// PowerShell 7.4, it sends only those in the system's store. Returns null for a client certificate
    /// without them, because the other handler checks whether the certificate is meant for clients.</summary>
    private HttpMessageHandler? CreateSocketsHandler()
    {
        var context = typeof(SslStream).Assembly.GetType("System.Net.Security.SslClientAuthenticationOptions")
            ?.GetProperty("ClientCertificateContext");
        var own = options.ClientIdentity;
        var sendsChain = own is { Issuers.Count: > 0 } && context is not null;
        if (SocketsHandler is null || (own is not null && !sendsChain))
        {
            return null;
        }

        var handler = (HttpMessageHandler)Activator.CreateInstance(SocketsHandler);
        var (tls, trust) = (Get(handler, "SslOptions"), ServerTrust.For(options));
        if (sendsChain)
        {
            var create = context!.PropertyType.GetMethod(
                "Create", [typeof(X509Certificate2), typeof(X509Certificate2Collection), typeof(bool)]);
            context.SetValue(tls, create.Invoke(null, [own!.Certificate, own.Issuers, true]));
        }

        Set(tls, "EnabledSslProtocols", options.SslProtocols);
        Set(tls, nameof(RemoteCertificateValidationCallback), new RemoteCertificateValidationCallback(
            (stream, certificate, chain, errors) =>
                trust(HostOf(stream), certificate as X509Certificate2, chain, errors)));
        sockets?.Supply(handler);
        return handler;
    }

    private string HostOf(object stream) => sockets?.Endpoint.Host ?? (string)Get(stream, "TargetHostName");
}

/// <summary>Connections that have the same client certificate.</summary>
internal sealed class HttpPool(HttpMessageHandler handler, string? proof) : HttpClient(handler)
{
    /// <summary>The <see cref="CertificateProof"/>; null unless the certificate is the login.</summary>
    public string? Proof => proof;

    public Stopwatch Age { get; } = Stopwatch.StartNew();
}
