using System.Net;
using System.Net.Sockets;
using Kv.Common.Peers.Discovery;
using Kv.Node.Options;

namespace Kv.Node.Peers.Discovery;

/// <summary>Discovers the initial cluster through DNS: the SRV records of a domain list its members. This member's
/// record is the one whose host resolves to an address it advertises. The other members are named by number, because
/// DNS does not contain member names.</summary>
internal sealed class SrvDiscovery(NodeOptions options)
{
    /// <summary>Looks up the members.</summary>
    /// <exception cref="DiscoveryException">There are no records, or this member is not among them.</exception>
    public async Task<IReadOnlyList<InitialMember>> FindAsync(CancellationToken token)
    {
        var suffix = options.Discovery.SrvName.Length > 0 ? "-" + options.Discovery.SrvName : "";
        var own = await OwnAddressesAsync(token);
        var members = new List<InitialMember>();
        var problems = new List<string>();
        foreach (var (service, scheme) in new[] { ($"_etcd-server-ssl{suffix}", "https"), ($"_etcd-server{suffix}", "http") })
        {
            var name = $"{service}._tcp.{options.Discovery.Srv}";
            foreach (var record in await SrvLookup.SearchAsync(name, problems, token))
            {
                members.Add(await MemberOfAsync(record, scheme, own, members.Count, token));
            }
        }

        if (members.Count == 0)
        {
            throw new DiscoveryException(
                $"error querying DNS SRV records for the {options.Discovery.Srv} domain: {string.Join("; ", problems)}");
        }

        return members.Any(member => member.Name == options.Name)
            ? members
            : throw new DiscoveryException(
                $"this member is not in the SRV records of {options.Discovery.Srv}: {UrlList.Show(options.InitialAdvertisePeerUrls)} "
                + $"does not match {UrlList.ShowCluster(members)}");
    }

    private async Task<InitialMember> MemberOfAsync(
        SrvRecord record, string scheme, HashSet<IPEndPoint> own, int number, CancellationToken token)
    {
        var host = record.Target.TrimEnd('.');
        var url = new Uri($"{scheme}://{host}:{record.Port}");
        var isSelf = options.InitialAdvertisePeerUrls.Any(mine => mine.OriginalString == url.OriginalString)
            || (await ResolveAsync(host, token)).Any(address => own.Contains(new IPEndPoint(address, record.Port)));
        return new InitialMember(
            isSelf ? options.Name : number.ToString(System.Globalization.CultureInfo.InvariantCulture),
            [new Uri(url.OriginalString)]);
    }

    private async Task<HashSet<IPEndPoint>> OwnAddressesAsync(CancellationToken token)
    {
        var own = new HashSet<IPEndPoint>();
        foreach (var url in options.InitialAdvertisePeerUrls.Where(url => !url.IsSocket()))
        {
            own.UnionWith((await ResolveAsync(url.DnsSafeHost, token)).Select(address => new IPEndPoint(address, url.Port)));
        }

        return own;
    }

    private static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken token)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        try
        {
            // The hosts file comes second, because it often maps the machine's own name to 127.0.1.1.
            var answer = await Dns.ResolveAddressesAsync(host, AddressFamily.InterNetwork, token);
            var addresses = answer.Records.Select(record => record.Address).ToArray();
            return addresses.Length > 0 ? addresses : await Dns.GetHostAddressesAsync(host, token);
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            return [];
        }
    }
}
