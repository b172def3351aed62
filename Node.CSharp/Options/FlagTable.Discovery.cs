using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    private static IEnumerable<OptionFlag> DiscoveryRows()
    {
        yield return Words("discovery", "URL", "URL of a token in a v2 discovery registry (GET /new?size=N creates one).",
            (o, v) => o with { Url = v.Length == 0 ? "" : FlagValue.HttpUrl(v) }, o => o.Url);
        yield return Words("discovery-proxy", "URL", "HTTP proxy for the v2 registry.",
            (o, v) => o with { Proxy = v.Length == 0 ? "" : FlagValue.HttpUrl(v) }, o => o.Proxy);
        yield return Words("discovery-token", "TEXT", "Token in a v3 discovery registry.",
            (o, v) => o with { Token = v }, o => o.Token);
        yield return Words("discovery-endpoints", "ENDPOINT,...", "Endpoints of the cluster that hosts the v3 registry.",
            (o, v) => o with { Endpoints = FlagValue.List(v) }, o => string.Join(',', o.Endpoints));
        yield return Time("discovery-dial-timeout", "Timeout for connecting to the v3 registry.",
            (o, v) => o with { DialTimeout = v }, o => o.DialTimeout);
        yield return Time("discovery-request-timeout", "Timeout for requests to the registry.",
            (o, v) => o with { RequestTimeout = v }, o => o.RequestTimeout);
        yield return Time("discovery-keepalive-time", "Interval of keep-alive pings to the v3 registry.",
            (o, v) => o with { KeepAliveTime = v }, o => o.KeepAliveTime);
        yield return Time("discovery-keepalive-timeout", "Timeout for responses to keep-alive pings.",
            (o, v) => o with { KeepAliveTimeout = v }, o => o.KeepAliveTimeout);
        yield return Switch("discovery-insecure-transport", "Use plain HTTP for endpoints that have no scheme.",
            (o, v) => o with { InsecureTransport = v }, o => o.InsecureTransport);
        yield return Switch("discovery-insecure-skip-tls-verify", "Do not verify the v3 registry's certificate.",
            (o, v) => o with { InsecureSkipTlsVerify = v }, o => o.InsecureSkipTlsVerify);
        yield return Words("discovery-cert", "PATH", "Client certificate for the v3 registry (PEM).",
            (o, v) => o with { CertFile = v }, o => o.CertFile);
        yield return Words("discovery-key", "PATH", "Private key of the certificate (PEM).", (o, v) => o with { KeyFile = v }, o => o.KeyFile);
        yield return Words("discovery-cacert", "PATH", "CA certificates for verifying the v3 registry (PEM).",
            (o, v) => o with { CaFile = v }, o => o.CaFile);
        yield return Words("discovery-user", "NAME[:PASSWORD]", "User name for the v3 registry.",
            (o, v) => o with { User = v }, o => o.User) with
        { IsSecret = true };
        yield return Words("discovery-password", "TEXT", "Password for the v3 registry.",
            (o, v) => o with { Password = v }, o => o.Password) with
        { IsSecret = true };
        yield return Words("discovery-srv", "DOMAIN", "Domain whose SRV records list the members.",
            (o, v) => o with { Srv = v }, o => o.Srv);
        yield return Words("discovery-srv-name", "TEXT", "Suffix of the service name in the SRV records.",
            (o, v) => o with { SrvName = v }, o => o.SrvName);
        yield return Time("discovery-patience", "How long to retry if the registry does not respond.",
            (o, v) => o with { TimeLimit = v }, o => o.TimeLimit);
        yield return Text("discovery-fallback", Clustering, "exit|proxy", "Surplus members always exit, because there is no proxy mode.",
            (o, v) => o with { Discovery = o.Discovery with { Fallback = FlagValue.Choice(v, DiscoveryOptions.Exit, "proxy") } },
            o => o.Discovery.Fallback);
        yield return Boolean("discovery-service", Clustering, "Serve as a v2 discovery registry (GET /new?size=N, /v2/keys/_etcd/registry).",
            (o, v) => o with { DiscoveryService = v }, o => o.DiscoveryService);

        OptionFlag Words(
            string name, string placeholder, string help,
            Func<DiscoveryOptions, string, DiscoveryOptions> apply, Func<DiscoveryOptions, string> read) =>
            Text(name, Clustering, placeholder, help, (o, v) => o with { Discovery = apply(o.Discovery, v) }, o => read(o.Discovery));

        OptionFlag Time(
            string name, string help, Func<DiscoveryOptions, TimeSpan, DiscoveryOptions> apply, Func<DiscoveryOptions, TimeSpan> read) =>
            Duration(name, Clustering, help, (o, v) => o with { Discovery = apply(o.Discovery, v) }, o => read(o.Discovery));

        OptionFlag Switch(
            string name, string help, Func<DiscoveryOptions, bool, DiscoveryOptions> apply, Func<DiscoveryOptions, bool> read) =>
            Boolean(name, Clustering, help, (o, v) => o with { Discovery = apply(o.Discovery, v) }, o => read(o.Discovery));
    }
}
