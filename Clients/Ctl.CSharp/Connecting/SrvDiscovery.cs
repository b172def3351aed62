using Kv.Common.Peers.Discovery;

namespace Kv.Ctl.Connecting;

/// <summary>Finds the endpoints of a cluster in SRV records.</summary>
internal static class SrvDiscovery
{
    /// <summary>Looks up _etcd-client-ssl._tcp or, if there is none and plain text is accepted, _etcd-client._tcp.</summary>
    /// <param name="suffix">A suffix of the service name; may be empty.</param>
    /// <param name="isInsecure">Whether endpoints without TLS are accepted.</param>
    /// <exception cref="CtlException">There are no records, or the name server cannot be reached.</exception>
    public static async Task<IReadOnlyList<string>> FindAsync(string domain, string suffix, bool isInsecure)
    {
        var (names, problems) = (new List<string>(), new List<string>());
        foreach (var (service, scheme) in isInsecure ? [("etcd-client-ssl", "https"), ("etcd-client", "http")] : new[] { ("etcd-client-ssl", "https") })
        {
            var name = $"_{service}{(suffix.Length > 0 ? $"-{suffix}" : "")}._tcp.{domain}";
            if (await SrvLookup.SearchAsync(name, problems, default) is { Length: > 0 } found)
            {
                var ordered = found.OrderBy(record => record.Priority);
                return [.. ordered.Select(one => $"{scheme}://{one.Target.TrimEnd('.')}:{one.Port}")];
            }

            names.Add(name);
        }

        var reason = problems.Count > 0 ? $" ({string.Join("; ", problems)})" : "";
        throw new CtlException(ExitCode.Error, $"no SRV records for {string.Join(" or ", names)}{reason}");
    }
}
