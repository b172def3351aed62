namespace Kv.Node.Options;

/// <summary>Settings for finding the other members of a new cluster through a v2 or v3 registry, or through DNS.
/// Empty strings mean not set.</summary>
internal sealed record DiscoveryOptions
{
    public const string Exit = "exit";

    /// <summary>v2 protocol: the URL of the token.</summary>
    public string Url { get; init; } = "";

    /// <summary>v2 protocol: an HTTP proxy for the registry.</summary>
    public string Proxy { get; init; } = "";

    public string Token { get; init; } = "";

    /// <summary>v3 protocol: endpoints of the cluster that hosts the registry.</summary>
    public IReadOnlyList<string> Endpoints { get; init; } = [];

    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Use plain HTTP for endpoints that have no scheme.</summary>
    public bool InsecureTransport { get; init; } = true;

    public bool InsecureSkipTlsVerify { get; init; }

    public string CertFile { get; init; } = "";

    public string KeyFile { get; init; } = "";

    public string CaFile { get; init; } = "";

    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>The domain whose SRV records list the members.</summary>
    public string Srv { get; init; } = "";

    /// <summary>Suffix of the service name in the SRV records.</summary>
    public string SrvName { get; init; } = "";

    /// <summary>How long to retry if the registry does not respond.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>What surplus members do: <see cref="Exit"/>, or become a proxy, which is not supported.</summary>
    public string Fallback { get; init; } = Exit;

    public bool IsConfigured => Url.Length > 0 || Token.Length > 0 || Endpoints.Count > 0 || Srv.Length > 0;
}
