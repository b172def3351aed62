using System.Net.Sockets;
using DnsClient;
using DnsClient.Protocol;

namespace Kv.Common.Peers.Discovery;

/// <summary>Looks up SRV records, also in the search domains of this machine.</summary>
internal static class SrvLookup
{
    /// <summary>Returns the records of the first full name that has any, in the order of their targets.</summary>
    /// <param name="dns">The name servers.</param>
    /// <param name="name">The name, such as _etcd-client._tcp.example.com.</param>
    /// <param name="problems">Receives the reason for each name without records.</param>
    public static async Task<SrvRecord[]> SearchAsync(ILookupClient dns, string name, List<string> problems, CancellationToken token)
    {
        foreach (var full in ResolverConfiguration.NamesFor(name))
        {
            if (await QueryAsync(dns, full, problems, token) is { Length: > 0 } records)
            {
                return records;
            }
        }

        return [];
    }

    private static async Task<SrvRecord[]> QueryAsync(ILookupClient dns, string name, List<string> problems, CancellationToken token)
    {
        try
        {
            var answer = await dns.QueryAsync(name, QueryType.SRV, cancellationToken: token);
            if (answer.HasError)
            {
                problems.Add($"{name}: {answer.ErrorMessage}");
            }

            return [.. answer.Answers.SrvRecords().OrderBy(record => record.Target.Value, StringComparer.Ordinal)
                .ThenBy(record => record.Port)];
        }
        catch (Exception problem) when (problem is DnsResponseException or SocketException)
        {
            problems.Add($"{name}: {problem.Message.ReplaceLineEndings(" ")}");
            return [];
        }
    }
}
