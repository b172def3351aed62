using System.Net;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Kv.Node.Net;

/// <summary>Configures Kestrel's endpoints for listen URLs. HTTP/1.1 and HTTP/2 always share a port, and http and https can also
/// share one, as in etcd. The protocol is selected by the TLS handshake, or without TLS by the first bytes of the
/// connection.</summary>
internal static class PortListening
{
    /// <summary>Maximum duration of a TLS handshake.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Listens on all addresses of all URLs.</summary>
    /// <param name="logger">Logs rejected certificates.</param>
    /// <param name="http2">Serves HTTP/2 connections. If null, Kestrel serves them, but only with TLS.</param>
    public static IReadOnlyList<ListeningPort> ListenOn(
        this KestrelServerOptions kestrel, IEnumerable<Uri> urls, TlsSource? tls, ILogger logger, ConnectionDelegate? http2 = null)
    {
        var ports = new List<ListeningPort>();
        var places = urls.SelectMany(url => ListenUrls.Resolve(url).Select(address => (Url: url, Address: address)));
        foreach (var place in places.GroupBy(place => place.Address.ToString()))
        {
            var schemes = place.Select(one => one.Url).DistinctBy(url => url.Scheme).ToArray();
            var endpoint = default(ListenOptions);
            kestrel.Listen(place.First().Address, listen =>
            {
                endpoint = listen;
                Configure(listen, schemes, tls, logger, http2);
            });
            ports.AddRange(schemes.Select(url => new ListeningPort(url.Scheme, () => endpoint!.EndPoint)));
        }

        return ports;
    }

    private static void Configure(ListenOptions listen, Uri[] schemes, TlsSource? tls, ILogger logger, ConnectionDelegate? http2)
    {
        var isSecure = schemes.Any(url => url.IsSecure());
        listen.Protocols = isSecure ? HttpProtocols.Http1AndHttp2 : HttpProtocols.Http1;
        var split = schemes.All(url => url.IsSecure())
            ? new ProtocolSplit { Refuse = connection => RefusePlain(connection, logger), UndecidedMax = int.MaxValue }
            : new ProtocolSplit { Http2 = http2 };
        listen.Use(split.Begin);
        if (isSecure)
        {
            UseTls(listen, tls!, logger, http2);
        }

        listen.Use(split.End);
    }

    /// <summary>Closes a connection that does not use TLS, as etcd does.</summary>
    private static Task RefusePlain(ConnectionContext connection, ILogger logger)
    {
        logger.TlsRefused(
            connection.RemoteEndPoint?.ToString() ?? "a local client",
            "it did not start a TLS handshake; does its URL start with http:// instead of https://?");
        connection.Abort();
        return Task.CompletedTask;
    }

    private static void UseTls(ListenOptions listen, TlsSource tls, ILogger logger, ConnectionDelegate? http2)
    {
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = handshake => new(tls.ForServer(
                handshake.Connection.RemoteEndPoint,
                handshake.Connection.LocalEndPoint,
                handshake.ClientHelloInfo.ServerName)),
        });
        if (tls.ComparesClientAddress)
        {
            listen.UseSanCheck(logger);
        }

        listen.Use(next => async connection =>
        {
            using var registration = connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate
                ? tls.Connections.Add(certificate, connection.Abort)
                : null;
            await next(connection);
        });
        if (http2 is not null)
        {
            listen.Use(next => connection =>
                connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol.Span.SequenceEqual("h2"u8) == true
                    ? http2(connection)
                    : next(connection));
        }
    }
}

/// <summary>An address on which the node listens.</summary>
/// <param name="Scheme"><c>http</c>, <c>https</c>, <c>unix</c> or <c>unixs</c>.</param>
/// <param name="Address">Returns the address. If port 0 was configured, it contains the actual port once the server has
/// started.</param>
internal sealed record ListeningPort(string Scheme, Func<EndPoint> Address)
{
    public override string ToString() => $"{Scheme}://{Address()}";
}
